# finish-shifted.sh SCRIPT PATH... runs the text of finish.sh in /host. A boot mounts the container's /.firedrill and /var
# there, so /host keeps neither.
set -eu
script=$1
shift
cp -al /.firedrill /host/
chroot /host /bin/sh -c "$script" finish.sh "$@"
[ ! -d /host/var ] || tar -cC /host var | tar -xC / --no-overwrite-dir
rm -rf /host/.firedrill /host/var
/shift.py /host /var
