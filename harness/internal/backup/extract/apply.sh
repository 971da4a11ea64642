#!/bin/sh
# Usage: apply.sh ETCDCTL [FLAG...]
#
# Creates the keys of the files next to it, unless they exist. It overwrites nothing, so you can run it again.
# The arguments are a command that runs etcdctl and passes standard input on:
#
#   apply.sh etcdctl --endpoints https://db-1:2379 --cacert ca.crt --cert client.crt --key client.key
#   apply.sh ssh db-1 sudo etcdctl
#   apply.sh docker exec -i etcd etcdctl
set -eu
unset ETCDCTL_WRITE_OUT # etcdctl refuses a variable together with its flag

total=0
created=0
existing=0

fail() {
    printf 'apply.sh: %s\nhint: %s\n' "$1" "$2" >&2
    echo "Created $created of $total keys before that. $existing existed already." >&2
    exit 1
}

# without FILE EXISTS prints a transaction without the conditions and the writes of some keys. EXISTS has a 1 or a 0 for each key.
without() {
    awk -v exists="$2" '$0 == "" { part++; key = 0; print; next } part == 2 || substr(exists, ++key, 1) != "1"' <"$1"
}

# apply FILE ETCDCTL... sends a transaction until each of its keys exists. A transaction that fails reports which ones do.
apply() {
    file=$1
    shift
    set -- "$@" txn --write-out=fields
    case $file in *.large.txn) set -- "$@" --max-request-bytes=2000000000 ;; esac
    keys=$(grep -c '^put ' <"$file") || fail "$file has no keys" "run firedrill extract again"
    missing=$keys
    exists=
    while [ "$missing" -gt 0 ]; do
        answer=$(without "$file" "$exists" | "$@") || fail "etcdctl did not apply $file" \
            "correct the error above, and run this again. If etcd has lower limits than its defaults, pass them to firedrill extract."
        if printf '%s\n' "$answer" | grep -q '^"Succeeded" : true'; then
            break
        fi
        exists=$(printf '%s\n' "$answer" | awk '/^"Count" : / { printf "%d", $3 }')
        [ "${#exists}" -eq "$keys" ] || fail "the answer to $file is not that of etcdctl txn" "pass a command that runs etcdctl, with the v3 API"
        missing=$(printf %s "$exists" | awk '{ print gsub(/0/, "") }')
    done
    created=$((created + missing))
    existing=$((existing + keys - missing))
}

case ${1--h} in -*)
    sed -n '2,9s/^# \{0,1\}//p' <"$0" >&2
    exit 2
    ;;
esac

# etcdctl txn has no timeout, so it would wait forever for a wrong endpoint. A refusal shows that etcd answers, too.
answer=$("$@" get --keys-only --write-out=fields firedrill-probe 2>&1 </dev/null) || case $answer in
    *"etcdserver: permission denied"*) ;;
    *) fail "etcdctl cannot read from etcd: $answer" "check its endpoint, certificates and user" ;;
esac

# A terminal cuts lines of input at 4 KiB, and etcdctl would store the part of a value that arrives. It also adds carriage returns.
cr=$(printf '\r')
case $answer in *"\"More\" : false$cr"* | *"etcdserver: permission denied$cr"*)
    fail "the command runs etcdctl in a terminal, which would cut long values" "remove its -t, or pass -T to ssh"
    ;;
esac

for file in "$(dirname -- "$0")"/*.txn; do
    apply "$file" "$@"
done
[ $((created + existing)) -eq "$total" ] || fail "some of the files are missing" "run firedrill extract again"
echo "Created $created of $total keys. $existing existed already."
