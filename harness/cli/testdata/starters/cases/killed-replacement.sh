#!/bin/bash
# replace-member.sh is killed after each phase that changes a host, and run again. The member still has its data.
. ./lib.sh

for line in stop_targets 'step ".1" stop_etcd' remove_members clear_target add_target start_target promote_target verify_replacement; do
    run 137 "$(killed_before replace-member.sh "$line")" m3
    has_data 'm1 m2' new
    run 0 replace-member.sh m3
    is_recovered new
done
