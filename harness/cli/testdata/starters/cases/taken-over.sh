#!/bin/bash
# A run that was taken over just before its stop leaves the recovered cluster alone.
. ./lib.sh

lose "$all"
begin a "$(paused_before restore.sh stop_cluster)" /tmp/snapshot.db
reply a yes
reaches a paused
answers='takeover yes' run 0 restore.sh /tmp/snapshot.db
at m1 'etcdctl put age newer'
has_data "$all" newer

go_on() { reply a '' && ends a; }
changes_nothing go_on
((status == 1)) || fail "the first run exited with $status"
says 'This run changes nothing more'
is_recovered newer
