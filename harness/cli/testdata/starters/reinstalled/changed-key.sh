#!/bin/bash
# A key that all hosts share is replaced between two members' turns. Each script names it before it installs the older one.
. ./reinstalled/lib.sh

# names_the_key REFERENCE
names_the_key() {
    says "These files for m2, from .* differ from $1" 'Type anyway'
    [[ $(grep -E '^  /[^ ]+( .missing.)?$' <<<"$output" | sort -u) == '  /etc/etcd/pki/at-rest.yaml' ]] || fail "want only at-rest.yaml to be named"
    is_untouched m2
}

at "$all" 'echo key-1 >/etc/etcd/pki/at-rest.yaml'
backup 'm2 m3'
at "$all" 'echo key-2 >/etc/etcd/pki/at-rest.yaml'
backup m1
reinstall m2
answers='yes no'

run 1 replace-member.sh m2
names_the_key 'those on m[13]'

lose m3
eventually at m1 'curl -s localhost:2379/metrics | grep "^etcd_server_has_leader 0"'
run 1 rebuild.sh m1
names_the_key 'those on m1'

lose m1
run 1 restore.sh --archive "m1:$(newest m2)" "m1:$(newest m1)"
names_the_key "those in m1:$(newest m1)"

answers='yes anyway yes' run 0 restore.sh "m1:$(newest m1)"
says '^  /etc/etcd/pki/at-rest.yaml'
is_recovered new
