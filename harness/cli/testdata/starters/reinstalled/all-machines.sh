#!/bin/bash
# Every host is reinstalled, and the package has started etcd on two of them. The operator names an older archive.
. ./reinstalled/lib.sh

backup "$all"
older=m1:$(newest m1)
at m1 'etcdctl put age newer'
backup "$all"
reinstall "$all"
start_package "$all" /var/lib/etcd
stop m3

# An etcd with data is not stopped.
at m1 'etcdctl put a 1'
run 1 restore.sh "$older"
says 'm1: the etcd that runs here may have data.* stop it'
lose m1

answers='yes yes' run 1 restore.sh "$older"
says "$(newest m3) has revision 5" 'Type older'
answers='yes yes' run 0 restore.sh "m1:$(newest m1)"
is_recovered newer
