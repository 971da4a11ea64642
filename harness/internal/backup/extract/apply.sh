#!/bin/sh
# Usage: apply.sh [--restored-since] ETCDCTL [FLAG...]
#
# Creates the keys of the files next to it, unless they exist. It overwrites nothing, so you can run it again.
# The arguments are a command that runs etcdctl and passes standard input on:
#
#   apply.sh etcdctl --endpoints https://db-1:2379 --cacert ca.crt --cert client.crt --key client.key
#   apply.sh ssh db-1 sudo etcdctl
#   apply.sh docker exec -i etcd etcdctl
#
# It refuses another cluster than that of the snapshots. --restored-since accepts one that was restored from a backup since.
set -eu
unset ETCDCTL_WRITE_OUT # etcdctl refuses a variable together with its flag

total=0
revision=0
member_ids=''
member_names=''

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
    advice="correct the error above, and run this again. If etcd has lower limits than its defaults, pass them to firedrill extract."
    case $file in *.large.txn)
        if "$@" version --max-request-bytes=2000000000 >/dev/null 2>&1 </dev/null; then
            set -- "$@" --max-request-bytes=2000000000
        else
            advice="this etcdctl sends at most 2 MiB. Run this again with etcdctl 3.6 or later."
        fi
        ;;
    esac
    set -- "$@" txn --write-out=fields
    keys=$(grep -c '^put ' <"$file") || fail "$file has no keys" "run firedrill extract again"
    missing=$keys
    exists=
    while [ "$missing" -gt 0 ]; do
        answer=$(without "$file" "$exists" | "$@") || fail "etcdctl did not apply $file" "$advice"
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

# check_cluster ETCDCTL... requires a member's ID and a member's name of the snapshot, and at least its revision.
check_cluster() {
    advice="check the endpoint. If this is the same cluster, and it was restored from a backup since, pass --restored-since first."
    if [ -n "$member_ids" ]; then
        members=$("$@" member list --write-out=simple </dev/null) || fail "etcdctl cannot list the members" "correct the error above"
        ids=$(printf '%s\n' "$members" | cut -d , -f 1)
        names=$(printf '%s\n' "$members" | awk -F ', ' '{ print $3 }')
        if ! printf '%s\n' "$ids" | grep -qFx -e "$member_ids" || ! printf '%s\n' "$names" | grep -qFx -e "$member_names"; then
            fail "this is another cluster: it has $(describe "$names" "$ids"), but the snapshot has $(describe "$member_names" "$member_ids")" "$advice"
        fi
    fi
    # An empty transaction needs no permission.
    current=$(printf '\n\n\n' | "$@" txn --write-out=fields | awk '/^"Revision" : / { print $3 }')
    [ -n "$current" ] || fail "the answer is not that of etcdctl txn" "pass a command that runs etcdctl, with the v3 API"
    [ "$current" -ge "$revision" ] || fail "the cluster has revision $current, but the snapshot already had $revision" "$advice"
}

describe() { printf 'the members %s with the IDs %s' "$1" "$2" | tr '\n' ' '; }

restored_since=
if [ "${1-}" = --restored-since ]; then
    restored_since=yes
    shift
fi
case ${1--h} in -*)
    sed -n '2,11s/^# \{0,1\}//p' <"$0" >&2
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

[ -n "$restored_since" ] || check_cluster "$@"

shown=0
for file in "$(dirname -- "$0")"/*.txn; do
    apply "$file" "$@"
    percent=$(((created + existing) * 100 / total))
    if [ "$percent" -gt "$shown" ] && [ "$percent" -lt 100 ]; then
        echo "apply.sh: $((created + existing)) of $total keys ($percent%)" >&2
        shown=$percent
    fi
done
[ $((created + existing)) -eq "$total" ] || fail "some of the files are missing" "run firedrill extract again"
echo "Created $created of $total keys. $existing existed already."
