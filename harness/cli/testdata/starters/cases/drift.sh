#!/bin/bash
# --check lists at once how the hosts differ from the script, and a healthy cluster is left alone.
. ./lib.sh

run 77 restore.sh /tmp/snapshot.db
run 77 rebuild.sh m1
run 77 free-quota.sh
at "$all" '! ls -A /var/lib/etcd | grep "^\."'
run 1 "$(edited restore.sh '/A client_url=/s/https:/http:/g')" /tmp/snapshot.db
says 'cannot tell whether'
run 1 "$(edited restore.sh '/A client_url=/s/:2379/:2389/g')" /tmp/snapshot.db
says 'etcd runs here, but not at'
run 1 "$(edited replace-member.sh 's/^hosts=.*/hosts=(m1 m2)/')" m2
says 'out of date' 'no quorum'
run 1 "$(edited restore.sh 's/^hosts=.*/hosts=(m1 m2)/; s/^etcd_version=.*/etcd_version=3.3/; s,^data_dir=.*,data_dir=/srv,')" --check
says 'also has the members https://192.0.2.13' 'this script is for 3.3' 'does not use the data in /srv'
run 1 "$(edited restore.sh "s,^mount_points=.*,mount_points=/srv,; s,^etcdutl=.*,etcdutl=/missing,; s/\[m2\]=m2/[m2]=m3/")" --check
says '/srv is not mounted' '/missing is missing' "m2: etcd's peer URL is https://192.0.2.13"

at m1 'id alice || useradd -m -G sudo -p x alice; echo "alice ALL=(ALL) PASSWD: ALL" >/etc/sudoers.d/zz-alice' &>/dev/null
at m2 'echo ETCD_FORCE_NEW_CLUSTER=true >>/etc/default/etcd; chown root /wal'
at m3 'cd /etc/etcd/pki; openssl x509 -in peer.crt -signkey peer.key -days -1 -out peer.crt'
run 1 "$(edited replace-member.sh '/ssh_host=/s/=m1/=alice@m1/')" --check
says 'm1: alice cannot become root .*password' 'm2: force-new-cluster' 'm2: .* must be able to write to /wal' 'm3: .*peer.crt has expired'
has_data "$all" new
