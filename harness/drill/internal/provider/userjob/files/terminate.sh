# terminate.sh NAME=VALUE sends SIGTERM to each process that has this variable, and SIGKILL to those that are left after 5 s.
PATH=/usr/bin
variable=$1

# Without CAP_SYS_PTRACE, only a process's own user can read its environment.
processes() {
    ps -e -o uid= -o gid= | sort -u | while read -r uid gid; do
        setpriv --reuid "$uid" --regid "$gid" --keep-groups grep -lszxF -- "$variable" /proc/[0-9]*/environ
    done | cut -d / -f 3 | sort -un
}

found=$(processes)
[ -n "$found" ] || exit 0
echo signalled
echo "$found" | xargs kill -TERM
deadline=$(($(date +%s) + 5))
while found=$(processes) && [ -n "$found" ]; do
    [ "$(date +%s)" -lt "$deadline" ] || { echo "$found" | xargs kill -KILL; exit 0; }
    sleep 0.1
done
