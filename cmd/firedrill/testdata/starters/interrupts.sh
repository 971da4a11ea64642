#!/bin/bash
# interrupts.sh SCRIPT ARGUMENT kills a starter runbook after each of its destructive steps in turn, and then lets it finish.
# It is for the built-in systemd cluster, and much cheaper than --interrupt every-step. Run it only in a drill.
set -euo pipefail

move='bash -eus /var/lib/etcd before-'
start='bash -eus etcd.service'
case $1 in
    replace-member.sh) steps=('systemctl stop' 'sed -E --in-place' 'member remove' "$move" 'member add' "$start") ;;
    *) steps=('systemctl stop' "$move" "$move" "$move" "@m1 .*$start" "@m2 .*$start") ;;
esac

ssh() {
    command ssh "$@" || return
    if [[ $step && $* =~ $step ]]; then kill -KILL $$; fi
}
export -f ssh
export step

for step in "${steps[@]}"; do
    status=0
    bash "./$1" "$2" <<<yes || status=$?
    ((status == 137)) || { echo "$1 exited with $status, want it killed after: $step" >&2; exit 1; }
done
step='' bash "./$1" "$2" <<<yes
