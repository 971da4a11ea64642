#!/bin/bash
# The scripts refuse a Patroni that is not declared, and --check one that could not start again.
. ./patroni/lib.sh

eventually shop check
save
undeclared=$(with_facts restore.sh 'patroni_nodes=()')
run 1 "$undeclared" --check
says 'not declared.*/db/shop .*/db/shop/members/shop-pg-2' 'units: \[patroni\]'
answers='discard yes' run 1 "$undeclared" --roll-back /tmp/snapshot.db
says 'not declared' 'nothing was changed'
run 1 "$(with_facts rebuild.sh 'unset "patroni_nodes[2]"')" dcs-1
says "not declared.*: /db/shop/members/shop-pg-2$"
run 0 "$(with_facts restore.sh 'patroni_nodes=() ignored_patroni=(/db/shop)')" --check

at pg-2 'sed -i "s/:2379/:2397/g" /etc/patroni/config.yml'
attempt restore.sh --check
at pg-2 'sed -i "s/:2397/:2379/g" /etc/patroni/config.yml'
((status == 1)) || fail "--check exited with $status, want 1"
says 'PROBLEM: pg-2: Patroni may be unable to start again.*2397'
omits 'pg-1: Patroni may'
