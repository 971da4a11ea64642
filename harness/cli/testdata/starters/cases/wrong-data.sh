#!/bin/bash
# A cluster with the wrong data is not left serving, and a failed wait names its host.
. ./lib.sh

lose "$all"
# The script cannot read this setting, so it notices only after the start.
at "$all" 'install -d -o etcd /srv/etcd; mkdir /etc/systemd/system/etcd.service.d
    echo "ETCD_DATA_DIR=/srv/etcd/data ETCD_WAL_DIR= exec etcd" >/srv/start
    printf "[Service]\nExecStart=\nExecStart=/bin/sh /srv/start\n" >/etc/systemd/system/etcd.service.d/moved.conf'
run 1 restore.sh /tmp/snapshot.db
says 'has started with the wrong data' 'now stopped on every host'
at "$all" '! systemctl is-active --quiet etcd; rm -r /etc/systemd/system/etcd.service.d'

at 'm2 m3' 'chown root /etc/etcd/pki/peer.key'
run 1 "$(with_facts restore.sh start_timeout=1)" /tmp/snapshot.db
says 'etcd does not serve on m2 m3$' 'peer.key: permission denied'
at 'm2 m3' 'chown etcd /etc/etcd/pki/peer.key'
run 0 restore.sh /tmp/snapshot.db
says 'Finish the interrupted'
has_data "$all" old

stop "$all"
run 1 "$(edited restore.sh 's/ --bump-revision .* --mark-compacted//')" /tmp/snapshot.db
says 'wrong data: it has revision 3'
# shellcheck disable=SC2016 # the script expands it
answers='discard yes' run 1 "$(edited restore.sh 's/"recovery-\$run_id"/$host/')" /tmp/snapshot.db
says 'wrong data: it has the cluster ID'
at "$all" '! systemctl is-active --quiet etcd'
