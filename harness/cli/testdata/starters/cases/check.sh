#!/bin/bash
# --check changes nothing, and says what to do in an outage.
. ./lib.sh

check_all() { for script in restore rebuild replace-member free-quota; do run "$1" $script.sh --check; done; }

changes_nothing check_all 0
says '^m3 +serving +4 +101 '
[[ -z $(bash restore.sh --check 2>&1 >/dev/null) ]] || fail "cron would mail a successful check"

stop m3
changes_nothing run 1 replace-member.sh --check
says '^m3 +stopped +4 ' 'run: replace-member.sh m3'

lose_quorum
run 1 restore.sh --check
says '^m1 +no-quorum +4 ' '^m2 +stopped +- ' 'run: rebuild.sh m1'

lose m1
run 1 rebuild.sh --check
says 'run: restore.sh SNAPSHOT'
at "$all" 'test ! -e /var/lib/etcd/.recovery'
