#!/bin/bash
# restore.sh changes no empty machine before it has read all archives, and it finishes an interrupted setup.
. ./lib.sh

files() { at "$all" 'find /etc/etcd /etc/default/etcd /etc/etcd-backup.conf /opt/etcd-backup -printf "%p %m %u %l\n" -type f -exec cksum {} \; | sort'; }

rm -rf /tmp/store /tmp/wrong.key
mkdir /tmp/store
at "$all" "echo destination=/srv require_mount=no public_keys=$(age-keygen -y ~/etcd-backup.key) >/etc/etcd-backup.conf
    cd /etc/etcd/pki; mkdir -m 750 v1; chown etcd v1; mv peer.key v1/; ln -s ../pki/v1 live; ln -s /etc/etcd/pki/live/peer.key .
    rm -f /srv/.etcd-*; systemctl start etcd-backup; tar -cC /srv ." | tar -xiC /tmp/store
files >/tmp/files
archives=(/tmp/store/*-m1.tar.age /tmp/store/*-m3.tar.age)

# A member that runs without its certificates is not an empty machine.
at m2 'mv /etc/etcd/pki /root/hidden'
changes_nothing run 1 restore.sh "${archives[0]}"
omits 'Install the settings'
at m2 'mv /root/hidden /etc/etcd/pki'

lose "$all"
at "$all" 'systemctl disable --quiet --now etcd etcd-backup.timer
    rm -r /etc/etcd /etc/default/etcd /etc/etcd-backup.conf /opt/etcd-backup /etc/systemd/system/etcd-backup.*
    systemctl daemon-reload'
at m2 'echo "# from the package" >/etc/default/etcd'
answers='yes yes'

age-keygen -o /tmp/wrong.key
changes_nothing run 1 restore.sh --age-identity /tmp/wrong.key "${archives[0]}"
says 'wrong key'
changes_nothing run 1 restore.sh --age-identity "$(tail -1 /tmp/wrong.key)" "${archives[0]}"
says 'is a private key'
omits AGE-SECRET-KEY
for archive in "${archives[@]}"; do
    cp "$archive" /tmp/whole
    echo flipped | dd of="$archive" bs=1 seek=1000 conv=notrunc status=none
    changes_nothing run 1 restore.sh "${archives[0]}"
    says "$archive.* is damaged"
    mv /tmp/whole "$archive"
done

on_node=m1:/srv/${archives[0]##*/}
changes_nothing run 1 restore.sh "$on_node"
says 'has no etcd-\*-m2.tar.age'
tar -cC /tmp/store . | ssh root@m1 'tar -xC /srv && touch /srv/etcd-{2020,2999}0101T000000Z-m2.tar.age'

run 1 "$(edited restore.sh 's/^ +\[\[ -z .starter \]\] .*/exit 1/')" "$on_node"
says 'will be scheduled on m1 m2 m3' 'm2: /etc/default/etcd is replaced' 'run this command again'
at "$all" 'test -f /var/lib/etcd/proxy' || fail "etcd could start without data"
answers='yes older yes' run 0 restore.sh "$on_node"
says 'etcd-29990101T000000Z-m2.tar.age is a later backup'
is_recovered new
files | diff /tmp/files - || fail "the hosts have other files than before"
at "$all" 'systemctl is-enabled etcd; systemctl is-active etcd-backup.timer; systemctl start etcd-backup; ! ls -d /run/etcd-recovery-* 2>/dev/null'
