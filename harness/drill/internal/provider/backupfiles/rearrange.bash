# rearrange.bash OPERATION... changes the current directory, and then unpacks the archive on its input there: see rearrange.go.
set -e

# rename_references OLD NEW corrects the links and the small text files that name a backup, such as its checksum.
rename_references() {
    find . -type l -print0 | while IFS= read -rd '' link; do
        target=$(readlink "$link")
        [[ $target != *"$1"* ]] || ln -sfn -- "${target//"$1"/"$2"}" "$link"
    done
    find . -type f -size -64k -exec grep -FIlZ -- "$1" {} + | while IFS= read -rd '' file; do
        text=$(<"$file")
        printf '%s\n' "${text//"$1"/"$2"}" >"$file"
    done
}

# move FROM TO TIME. The file may have vanished since it was listed.
move() {
    [ -e "$1" ] || return 0
    mkdir -p "${2%/*}"
    [ "$1" = "$2" ] || mv -f "$1" "$2"
    touch -d "@$3" "$2"
    : "${model:=$2}"
}

while [ $# != 0 ]; do
    case $1 in
    remove) rm -f -- "${@:3:$2}"; shift $(($2 + 2)) ;;
    references) rename_references "$2" "$3"; shift 3 ;;
    move) move "./$2" "./$3" "$4"; shift 4 ;;
    *) exit 2 ;;
    esac
done

find . -type d -empty -path '*[0-9][0-9][0-9][0-9]*' -delete
added=$(tar -xpv --no-same-owner --delay-directory-restore --quoting-style=literal)
printf %s "$added" | xargs -rd '\n' chown --reference="${model-.}" --
