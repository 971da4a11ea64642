# template.sh DIRECTORY SHIFT copies the image to DIRECTORY/root and DIRECTORY/var, and gives the copies to the users of a
# host's user namespace. SHIFT is the text of shift.py. DIRECTORY appears only when it is complete, and no host may enter it.
set -eu
volume=${1%/*}
exec 3<"$volume"
flock 3
[ ! -e "$1" ] || exit 0

new=$volume/new
rm -rf "$new"
mkdir -m 700 "$new"
mkdir -m 755 "$new/root"
find / -mindepth 1 -maxdepth 1 -regextype egrep ! -regex '/(dev|proc|run|sys)' ! -path "$volume" -exec cp -at "$new/root" {} +
mv "$new/root/var" "$new"
/usr/bin/python3 -I -c "$2" "$new/root" "$new/var"
sync --file-system "$new"
mv "$new" "$1"
