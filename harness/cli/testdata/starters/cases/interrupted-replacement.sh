#!/bin/bash
# replace-member.sh can be repeated after each of its steps, and the others keep serving.
. ./lib.sh

lose m3
run 1 replace-member.sh m2
says 'm3 does not serve either'
for line in 'for target in' start_target promote_target; do
    run 137 "$(killed_before replace-member.sh "$line")" m3
    has_data 'm1 m2' new
done
run 1 restore.sh --check
says 'To finish it, run: replace-member.sh m3'
run 0 replace-member.sh m3
has_voters 3
has_data m3 new
