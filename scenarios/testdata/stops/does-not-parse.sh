#!/bin/bash
# Should remove the lost member, but its loop has no end.
for id in $(etcdctl --endpoints m1:2379 member list | grep m3 | cut -d, -f1); do
    etcdctl --endpoints m1:2379 member remove "$id"
