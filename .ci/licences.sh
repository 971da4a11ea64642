#!/usr/bin/env bash
# licences.sh MODULE PROGRAM... prints the licences and notices of Go, and of each module in the programs. MODULE is the
# directory of the go.mod that they were built with. It fails if a module has no licence.
set -euo pipefail
export LC_ALL=C
go=${GO:-go}
module=${1:?usage: licences.sh MODULE PROGRAM...}
shift

fail() {
  echo "licences.sh: $*" >&2
  exit 1
}

# section TITLE SOURCE DIR also prints the files of subdirectories, because copied code keeps its own licence there.
section() {
  local files file
  files=$(cd "$3" && find . \( -name testdata -o -path ./src/cmd \) -prune -o -type f \
    ! -name '*.go' ! -name '*.sh' ! -name '*.ansi' ! -name 'check-*' \
    -regextype posix-extended -iregex '.*/([^/]*[-_.])?((un)?licen[cs]es?|copying|copyright|notices?|patents)([-_.][^/]*)?' -printf '%P\n' | sort)
  grep -qiE '^[^/]*(licen[cs]e|copying)[^/]*$' <<<"$files" || fail "$1 has no licence file in $3"
  printf '\n======== %s\nSource: %s\n' "$1" "$2"
  while read -r file; do
    printf '\n-------- %s: %s\n\n' "$1" "$file"
    cat "$3/$file"
  done <<<"$files"
}

info=$($go version -m "${@:?name a program}")
paths=$(awk '$1 == "dep" {print $2}' <<<"$info" | sort -u)
[ -n "$paths" ] || fail "found no modules in $*"
# shellcheck disable=SC2086 # one word for each module
modules=$($go list -C "$module" -m -f '{{with or .Replace .}}{{.Path}} {{.Version}}{{end}} {{.Dir}}' $paths)

echo "The licences and notices of the third-party software in this release. They are not the licence of firedrill itself."
version=$($go env -C "$module" GOVERSION)
section "$version" "https://go.dev/dl/$version.src.tar.gz" "$($go env -C "$module" GOROOT)"
while read -r path version dir; do
  [[ $info == *$'\t'"$path"$'\t'"$version"$'\t'* ]] || fail "$module/go.mod has $path $version, but the programs do not: build them again"
  [ -n "$dir" ] || fail "$path $version is not in the module cache: run go mod download"
  # The proxy spells a capital A as !a.
  section "$path $version" "https://proxy.golang.org/$(sed -E 's/[A-Z]/!\L&/g' <<<"$path/@v/$version").zip" "$dir"
done <<<"$modules"
