# timer.sh SERVICE [NAME=VALUE...] starts a service as its timer does, prints its output, and exits with its status.
PATH=/usr/bin
service=$1
shift
show() { systemctl show --value --property="$1" -- "$service"; }

since=$(date +@%s.%6N)
systemctl reset-failed -- "$service" 2>/dev/null
[ $# = 0 ] || systemctl set-environment "$@"
refusal=$(systemctl start -- "$service" 2>&1)
status=$?
while show SubState | grep -Eq '^(start|running|stop|final)'; do
    sleep 0.1
done
[ $# = 0 ] || systemctl unset-environment "$@"

if [ "$(show Result)" != success ]; then
    status=$(show ExecMainStatus)
    [ "$status" != 0 ] || status=1
elif [ $status != 0 ]; then
    echo "$refusal"
fi
journalctl --sync
journalctl --quiet --output=cat --since="$since" --unit="$service" |
    grep -Ev "^(Starting|Started|Finished|Failed to start) |^$service: (Deactivated|Consumed|Failed with|(Main|Control) process exited)"
exit "$status"
