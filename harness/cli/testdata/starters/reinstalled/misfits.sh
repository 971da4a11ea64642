#!/bin/bash
# Nothing is installed from an archive that does not fit the machine, and a better archive replaces the files of a wrong one.
. ./reinstalled/lib.sh

backup "$all"
good=$(newest m2)
at m2 'cd /etc/etcd/pki; openssl req -x509 -key peer.key -subj /CN=m2 -out peer.crt
    echo cert_file=/root/original/pki/peer.crt >/etc/etcd-backup.env # so that the job still reaches etcd
    mkdir /etc/systemd/system/etcd.service.d; printf "[Service]\nNice=1\n" >/etc/systemd/system/etcd.service.d/wrong.conf'
backup m2
reinstall m2
at m2 'rm -r /etc/systemd/system/etcd.service.d /etc/etcd-backup.env'

at m1 "mkdir /srv/renamed; cp $(newest m3) /srv/renamed/${good##*/}"
run 1 replace-member.sh --archive "m1:/srv/renamed/${good##*/}" m2
says 'the archive has the peer URL https://192.0.2.13:2380' 'the machine lacks that address' 'nothing was installed'
is_untouched m2
changes_nothing run 1 "$(with_facts replace-member.sh 'user=absent etcd=/opt/absent')" m2
says 'm2: the user absent is missing' 'm2: /opt/absent is missing'

answers='yes yes' run 1 replace-member.sh m2
says 'm1: its CA has not issued the peer certificate of m2' 'Type anyway'
is_untouched m2
answers='yes anyway no' run 1 replace-member.sh m2
at m2 'test -e /etc/systemd/system/etcd.service.d/wrong.conf'

answers='yes yes' run 0 replace-member.sh --archive "m1:$good" m2
says 'peer.crt is replaced' 'wrong.conf is not in this archive'
is_recovered new
