#!/bin/bash
# A node that cannot start, or has another database, is found before anything stops. A later failure names what is left stopped.
. ./patroni/lib.sh
data=/var/lib/postgresql/shop

eventually shop check
shop move pg-2
save
orders=$(shop check)
at pg-1 "systemctl stop patroni; mv $data $data.right; cd /; runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb --no-sync $data" >/dev/null
at dcs-3 'systemctl mask --runtime patroni'
lose "$members"

run 1 restore.sh /tmp/snapshot.db
says 'have different databases' 'dcs-3: the unit patroni.service is missing, masked' 'Type anyway'
at 'dcs-3 pg-2' 'systemctl is-active patroni' || fail "Patroni was stopped"

answers='anyway yes' run 1 "$(edited restore.sh '/^ +verify_new_cluster$/i die "made up"')" /tmp/snapshot.db
for host in $nodes; do says "Left stopped on $host \(shop-$host\): Patroni and PostgreSQL"; done

answers='anyway yes shop-pg-2' run 0 restore.sh /tmp/snapshot.db
says 'No node of /db/shop is known to have all rows'
at pg-1 "systemctl stop patroni; runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl stop -D $data || true
    rm -r $data; mv $data.right $data; systemctl start patroni"
at dcs-3 'systemctl unmask --runtime patroni; systemctl start patroni'
has_all_orders
