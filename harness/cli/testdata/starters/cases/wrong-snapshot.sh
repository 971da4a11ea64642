#!/bin/bash
# The question shows what a snapshot would replace, and --undo goes back to that data.
. ./lib.sh

lose_quorum
# shellcheck disable=SC2016 # the host expands it
at m2 'cd /srv; etcd --log-level fatal & etcdctl --dial-timeout 30s put age other; etcdctl snapshot save other.db; kill $!; wait' &>/dev/null
at m2 'cat /srv/other.db' >/tmp/other.db

answers='foreign discard no' run 1 restore.sh /tmp/other.db
says '^m1 +no-quorum +4 +101 ' '^snapshot +2 .* default$' 'm1 has NEWER data' 'ANOTHER cluster' 'not confirmed'
at "$all" '! ls -A /var/lib/etcd | grep "^\."'

gzip </tmp/other.db >/tmp/packed
answers='foreign discard yes' run 0 restore.sh --staging-dir /srv /tmp/packed
says 'Unpacking /tmp/packed with gzip'
has_data "$all" other
at m1 'test -z "$(ls -A /srv)"; ls /var/lib/etcd/before-*/member/wal/*.wal'

aside=$(at m1 'ls -d /var/lib/etcd/before-*')
run 1 restore.sh --undo
says "has kept $aside"
answers='yes yes' run 1 restore.sh --undo "m1:$aside"
answers='yes stop' run 0 restore.sh --undo "m1:${aside##*/}"
has_data "$all" new
