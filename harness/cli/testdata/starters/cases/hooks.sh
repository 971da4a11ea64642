#!/bin/bash
# The clients stop before etcd, and start after the verification. A hook that fails or hangs ends the run.
. ./lib.sh

# shellcheck disable=SC2016 # the hooks expand it
hooks='stop_clients() { echo "stop $(on m1 systemctl is-active etcd)" >>/tmp/hooks; }
start_clients() { echo "start $(on m2 etcdctl get age --print-value-only)" >>/tmp/hooks; }'

lose_quorum
at "$all" 'echo ETCD_ENABLE_GRPC_GATEWAY=false >>/etc/default/etcd' # so that etcdctl sends the test write
run 1 "$(with_facts rebuild.sh 'stop_clients() { false; true; }')" m1
says 'stop_clients has failed with status 1' 'clients may still be stopped'
# shellcheck disable=SC2016 # it is the library's text
run 1 "$(edited rebuild.sh 's/await_jobs "\$timeout"/await_jobs 1/; /^main/i stop_clients() { sleep 501; }')" m1
says 'stop_clients has failed with status 124'
! pgrep -fx 'sleep 501' || fail "the hook still runs"

run 1 "$(with_facts rebuild.sh "$hooks; start_clients() { false; }")" m1
run 0 "$(with_facts rebuild.sh "$hooks")" m1
omits 'No write was tried'
[[ $(xargs </tmp/hooks) == 'stop active start new' ]] || fail "the hooks saw: $(</tmp/hooks)"
is_recovered new
