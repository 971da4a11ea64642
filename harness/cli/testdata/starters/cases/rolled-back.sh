#!/bin/bash
# A deletion is found and rolled back, while the cluster serves. The undo has the write that arrived after the questions.
. ./lib.sh

count_keys() { at m1 'etcdctl get --prefix --keys-only key-' | grep -c . || true; }
revision() { at m1 'etcdctl endpoint status --write-out fields' | sed -n 's/^"Revision" : //p'; }

at m1 'etcdctl snapshot save /srv/early.db; touch -d "1 hour ago" /srv/early.db; etcdctl del --prefix key-
    etcdctl snapshot save /srv/late.db; etcdctl put age newer' &>/dev/null
changes_nothing run 77 restore.sh m1:/srv/early.db
says 'restore.sh --roll-back SNAPSHOT'
changes_nothing run 0 restore.sh --list --prefix key- m1:/srv
says ' 0 +0 +0 +100 +m1:/srv/late.db' ' 100 +- +- +- +m1:/srv/early.db'
answers='yes yes' changes_nothing run 1 restore.sh --roll-back m1:/srv/early.db
says 'discards 2 writes' 'not confirmed'

# A damaged snapshot stops nothing.
processes=$(at "$all" 'systemctl show --property MainPID etcd')
cp /tmp/snapshot.db /tmp/damaged.db
echo flipped | dd of=/tmp/damaged.db bs=1 seek=$(($(wc -c </tmp/damaged.db) - 100)) conv=notrunc status=none
answers='discard yes' run 1 restore.sh --roll-back /tmp/damaged.db
says 'No data was replaced'
[[ $(at "$all" 'systemctl show --property MainPID etcd') == "$processes" ]] || fail "etcd was stopped"

begin ann "$(paused_before restore.sh 'stop_cluster$')" --roll-back m1:/srv/early.db
reply ann discard yes
reaches ann paused
at m3 'etcdctl put age late'
before=$(revision)
reply ann ''
ends ann
((status == 0)) || fail "the rollback exited with $status"
says 'discards 3 writes, including 1 since'
has_data "$all" new
(($(count_keys) == 100 && $(revision) > before)) || fail "the keys are not back, or the revision has gone back"

before=$(revision)
at m2 'etcdctl put age newest'
answers='yes stop' run 0 restore.sh --undo "$(sed -n 's/.*run: restore.sh --undo //p' <<<"$output" | tail -n 1)"
(($(count_keys) == 0 && $(revision) > before)) || fail "the rollback is not undone, or the revision has gone back"
has_data "$all" late

answers='discard yes' run 0 restore.sh --roll-back m1:/srv/early.db
says 'discards 3 writes: '
at m1 'etcdctl snapshot save /srv/restored.db' &>/dev/null
run 0 restore.sh --list --prefix key- m1:/srv
says ' 100 +100 +0 +0 +m1:/srv/restored.db'
is_recovered new
