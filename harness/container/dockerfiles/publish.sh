# publish.sh DIRECTORY moves the programs in DIRECTORY to /.firedrill, unless another drill has put them there.
set -eu
exec 3</.firedrill
flock 3
find "$1" -type f -exec sync {} +
for entry in "$1"/*; do
    [ -e "/.firedrill/${entry##*/}" ] || mv "$entry" /.firedrill
done
rm -r "$1"
# A drill that was stopped has left its directory. No fill takes longer than fillTimeout.
find /.firedrill -maxdepth 1 -name 'new-*' -cmin +10 -exec rm -r {} +
