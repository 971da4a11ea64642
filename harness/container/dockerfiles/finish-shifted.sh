# finish-shifted.sh SCRIPT PATH... runs the text of finish.sh in /host. A boot mounts /.firedrill there, so that is only lent.
set -eu
script=$1
shift
cp -al /.firedrill /host/
chroot /host /bin/sh -c "$script" finish.sh "$@"
rm -r /host/.firedrill
/shift.py /host
