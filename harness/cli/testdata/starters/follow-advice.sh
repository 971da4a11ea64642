#!/bin/bash
# follow-advice.sh [SNAPSHOT] runs --check, and then each command that the last one has advised. Run it only in a drill.
set -euo pipefail
[[ -d /.firedrill ]] || { echo "run this only on the workstation of a drill" >&2; exit 1; }

command=(free-quota.sh --check)
for _ in 1 2 3; do
    status=0
    output=$(bash "./${command[0]}" "${command[@]:1}" 2>&1 <<<yes) || status=$?
    printf '$ %s\n%s\n' "${command[*]}" "$output"
    [[ ${command[1]:-} == --* ]] || exit "$status"

    advice=$(sed -n 's/.*run: //p' <<<"$output")
    read -ra command <<<"${advice/SNAPSHOT/${1:-}}"
done
exit 1
