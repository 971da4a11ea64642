#!/bin/bash
# cleared.sh SNAPSHOT interrupts restore.sh when it has started etcd on m1, and deletes the restored data. The next run must
# refuse, and its advice must work. It is for the built-in systemd cluster. Run it only in a drill.
set -euo pipefail

fail() {
    echo "$*" >&2
    exit 1
}

status=0
(
    # shellcheck disable=SC2317 # restore.sh calls it
    ssh() {
        command ssh "$@" || return
        if [[ $* == *@m1\ *'bash -eus etcd.service'* ]]; then kill -KILL $$; fi
    }
    export -f ssh
    bash ./restore.sh "$1" <<<yes
) || status=$?
((status == 137)) || fail "restore.sh exited with $status, want it killed"

for host in m1 m2 m3; do
    ssh "$host" 'sudo systemctl stop etcd && sudo rm -r /var/lib/etcd/member'
done

if output=$(bash ./restore.sh "$1" 2>&1 <<<yes); then fail "restore.sh succeeded without the restored data: $output"; fi
[[ $output =~ delete\ (/var/lib/etcd/[^ ]+)\ on\ (m[123]) ]] || fail "restore.sh does not say how to start over: $output"
for host in m1 m2 m3; do
    ssh "$host" sudo test ! -e /var/lib/etcd/member || fail "restore.sh started etcd on $host without data"
done

ssh "${BASH_REMATCH[2]}" sudo xargs rm <<<"${BASH_REMATCH[1]}"
bash ./restore.sh "$1" <<<yes
