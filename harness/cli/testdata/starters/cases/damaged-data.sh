#!/bin/bash
# A damaged page in a snapshot or in the survivor is found before any data is replaced.
. ./lib.sh

at m1 '{ echo; seq -f "put more-%g a-value-in-the-middle" 100; echo; echo; } | etcdctl txn; etcdctl put age new' >/dev/null
save m1 /tmp/later.db
lose_quorum
sed 's/key-50/key-5O/' /tmp/snapshot.db >/tmp/flipped.db
answers='discard yes' run 1 restore.sh /tmp/flipped.db
says 'expected sha256' 'No data was replaced'

# A job replaces the file during a question.
cp /tmp/snapshot.db /tmp/latest.db
begin a restore.sh /tmp/latest.db
reaches a 'Type discard'
cp /tmp/later.db /tmp/latest.db
reply a discard yes
ends a
says 'the snapshot has changed since it was shown'

stop m1
# shellcheck disable=SC2016 # the host expands it
at m1 'cd /var/lib/etcd/member/snap
    for offset in $(grep -abo key-50 db | cut -d : -f 1); do
        dd if=/dev/zero of=db bs=4096 seek=$((offset / 4096)) count=1 conv=notrunc status=none
    done'
answers='yes yes' run 1 "$(edited rebuild.sh 's/retry 60 is_database/retry 1 is_database/; s/^replay_time=20/replay_time=1/')" m1
says 'cannot restore the data of m1' 'No data was replaced'
answers='discard yes' run 0 restore.sh /tmp/snapshot.db
is_recovered old
