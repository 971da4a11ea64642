#!/bin/bash
# A shared connection that hangs does not block a script, and an unknown host key gets advice.
. ./lib.sh

mkdir -p /tmp/copy.ssh
printf '%s\n' '#!/bin/sh' 'exec /usr/bin/ssh -F /tmp/copy.ssh/config "$@"' >/tmp/copy.ssh/ssh
chmod +x /tmp/copy.ssh/ssh
printf '%s\n' 'ControlPath /tmp/copy.ssh/%h' 'Include ~/.ssh/config /etc/ssh/ssh_config' >/tmp/copy.ssh/config
begin master /tmp/copy.ssh/ssh -M m2 'echo connected; cat'
reaches master connected
kill -STOP "${process[master]}"
PATH=/tmp/copy.ssh:$PATH run 0 restore.sh --check
says 'Still waiting for ssh on m2'

lose m3
run 1 "$(with_facts replace-member.sh "declare -A ssh_options=([m1]='' [m2]=''
    [m3]='-o StrictHostKeyChecking=yes -o UserKnownHostsFile=/dev/null -o GlobalKnownHostsFile=/dev/null')")" m3
says 'ssh-keygen -R m3'
omits 'remove its member'
