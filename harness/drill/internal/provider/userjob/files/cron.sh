# cron.sh USER COMMAND INPUT NAME=VALUE... runs a command as cron does: see crontab(5).
user=$1 command=$2 input=$3
shift 3
home=$(getent passwd "$user" | cut -d: -f6)
# shellcheck disable=SC2016 # the user's shell expands it
printf %s "$input" | setpriv --reuid "$user" --regid "$(id -g -- "$user")" --init-groups \
    /usr/bin/env -i HOME="$home" "$@" LOGNAME="$user" /bin/sh -c 'cd 2>/dev/null; exec "$SHELL" -c "$0"' "$command"
