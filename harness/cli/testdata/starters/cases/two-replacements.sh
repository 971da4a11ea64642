#!/bin/bash
# Two operators replace different members at the same time. One of them is refused.
. ./lib.sh

begin a replace-member.sh m2
begin b replace-member.sh m3
reply a yes
reply b yes
ends a
first=$status first_output=$output
ends b
((first + status == 1)) || fail "the runs exited with $first and $status, want one refusal"
output+=$first_output
says '[Aa]nother run owns'
is_recovered new
