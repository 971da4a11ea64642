#!/bin/bash
# The backup at the end of a rollback hangs. Each exit says that the recovery is finished, and no repetition discards a write.
. ./lib.sh

hanging=$(edited restore.sh 's/^backups_use_age=\S*/backups_use_age=yes/; s/^run_backup_job\(\) \{/& sleep 500/')
answers='discard yes'
again=()

is_refused() {
    changes_nothing run 77 "$@"
    says 'is already restored'
    omits 'Type '
    again=(--again "$(sed -n 's/.*add: .*--again //p' <<<"$output")")
}

for signal in INT HUP KILL; do
    begin ann "$hanging" --roll-back "${again[@]}" /tmp/snapshot.db
    reply ann discard yes
    reaches ann 'Stopping etcd'
    reaches ann 'Taking a backup'
    kill "-$signal" -- "-${process[ann]}"
    ends ann
    [[ $signal == KILL ]] || says 'The recovery is finished. Do not run this command again. Only its backup may be missing'
    omits 'Fix the error'
    is_recovered old

    at m1 'etcdctl put age newer'
    is_refused restore.sh --roll-back "${again[@]}" /tmp/snapshot.db
    says 'accepted 1 write since'
done

# Another machine has none of this one's files, and may have the backup under a different name.
mkdir /tmp/copy.laptop
cp /tmp/snapshot.db /tmp/copy.laptop/backup.db
TMPDIR=/tmp/copy.laptop is_refused restore.sh /tmp/copy.laptop/backup.db

answers='discard yes' run 0 restore.sh --roll-back "${again[@]}" /tmp/snapshot.db
says 'Do not run this command again.$'
undo=$(sed -n 's/.*run: restore.sh --undo //p' <<<"$output" | tail -n 1)

# After a second disaster, the same backup needs no option.
lose "$all"
answers='older yes' run 0 restore.sh /tmp/snapshot.db

answers='yes stop' run 0 restore.sh --undo "$undo"
is_refused restore.sh --undo "$undo"

at "$all" 'rm -r /var/lib/etcd/before-*'
lose_quorum
answers=yes run 0 rebuild.sh m1
is_refused rebuild.sh m1

answers=yes run 0 replace-member.sh m3
says 'Do not run this command again'
answers=no run 1 replace-member.sh m3
says 'This command has already finished'
is_recovered newer
