#!/bin/bash
# A failure or an interruption names what is left stopped, also if an earlier run has stopped it.
. ./lib.sh

unit=/etc/systemd/system/kube-apiserver.service
trap 'end_operators; at m2 "systemctl disable --quiet --now kube-apiserver; rm $unit /usr/local/bin/kube-apiserver"' EXIT
at m2 "printf '#!/bin/sh\nexec sleep infinity\n' >/usr/local/bin/kube-apiserver; chmod +x /usr/local/bin/kube-apiserver
    printf '[Service]\nExecStart=/usr/local/bin/kube-apiserver\n[Install]\nWantedBy=multi-user.target\n' >$unit
    systemctl enable --quiet --now kube-apiserver"
hooks='stop_clients() { :; }; start_clients() { :; }'

paused=$(paused_before restore.sh swap_cluster)
echo "$hooks" >>"${paused%/*}/facts.bash"
begin ann "$paused" --roll-back /tmp/snapshot.db
reply ann discard yes
reaches ann 'Restoring the snapshot'
reaches ann paused
kill -INT -- "-${process[ann]}"
ends ann
says 'Left stopped: etcd, .* on m1 m2 m3\.' 'Left stopped: the API server .* on m2\.' 'clients may still be stopped'

answers=no run 1 "$(with_facts restore.sh "$hooks; backups_use_age=yes")" --roll-back /tmp/snapshot.db
says 'Left stopped: etcd, .* on m1 m2 m3\.' 'API server .* on m2\.' 'timer on m1 m2 m3\.' 'clients may still be stopped'

answers='discard yes' run 1 "$(with_facts restore.sh "$hooks; start_clients() { false; }")" --roll-back /tmp/snapshot.db
says 'clients may still be stopped'
omits 'Left stopped'

run 0 restore.sh --roll-back /tmp/snapshot.db
says 'already restored'
omits 'stopped'
is_recovered old
