#!/bin/bash
# A laptop sleeps while a command of its run is open on the hosts. A colleague takes over, and then the laptop wakes up.
. ./lib.sh

lose "$all"
begin a "$(edited restore.sh '/^stage_data/a touch /srv/staging; sleep 500')" /tmp/snapshot.db
reply a yes
eventually at "$all" 'test -e /srv/staging'
kill -STOP -- "-${process[a]}"

run 1 restore.sh --check
says "Another run owns the hosts: 'restore.sh /tmp/snapshot.db', by ops@"
changes_nothing run 1 restore.sh /tmp/snapshot.db
says 'Type takeover'
answers='takeover yes' run 0 restore.sh /tmp/snapshot.db
at "$all" '! pgrep -fx "sleep 500"'

kill -CONT -- "-${process[a]}"
changes_nothing ends a
((status == 1)) || fail "the first run exited with $status"
omits 'run this command again'
is_recovered old
