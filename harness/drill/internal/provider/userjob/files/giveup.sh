# giveup.sh SECONDS ends each etcdctl that began in the last SECONDS, and has outlasted its default --dial-timeout of 2 s.
PATH=/usr/bin
ps -o pid= -o etimes= -C etcdctl | while read -r pid age; do
    [ "$age" -lt 2 ] || [ "$age" -gt "$1" ] || { kill "$pid" && echo killed; }
done
