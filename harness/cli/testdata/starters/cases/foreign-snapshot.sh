#!/bin/bash
# The snapshot is from another, busier cluster, and one member still has the right data.
. ./lib.sh

lose m2
at m2 'cd /srv; etcd --name staging-1 --log-level fatal &>/dev/null & echo $! >pid'
for _ in {1..6}; do eventually at m2 'etcdctl put age other'; done
save m2 /tmp/other.db
# shellcheck disable=SC2016 # the host expands it
at m2 'kill $(</srv/pid); flock /srv/staging-1.etcd/member/snap/db true'
answers='foreign yes stop' run 77 restore.sh /tmp/other.db

lose_quorum
changes_nothing run 1 restore.sh /tmp/other.db
says '^snapshot .* staging-1$' 'Type foreign'
answers='foreign yes' run 1 restore.sh /tmp/other.db
says 'm1 has data with another history' 'Type discard'
