#!/bin/bash
# The hosts set etcdctl's variables for all logins.
. ./lib.sh

# A shared connection keeps the variables of its login.
remove_variables() {
    local host
    at "$all" 'sed -i /ETCDCTL/d /etc/environment'
    for host in $all; do ssh -o ControlPath=/tmp/test-%C -O exit "root@$host" 2>/dev/null || true; done
}

trap remove_variables EXIT
at "$all" 'printf "%s\n" ETCDCTL_ENDPOINTS=http://127.0.0.1:2379 ETCDCTL_WRITE_OUT=table >>/etc/environment'
lose m2
run 0 "$(with_facts replace-member.sh 'ssh_options="-l root"')" m2
remove_variables
is_recovered new
