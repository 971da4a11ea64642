#!/usr/bin/env bash
# Usage: shellcheck-starters.sh SHELLCHECK...
#
# Checks each file of the starter runbooks. The files share their variables, so only their concatenation shows which are unused or
# never assigned. It includes the code for the hosts, which gets variables from the operator's machine.
# SC2119 and SC2120 do not apply, because a host's functions get their arguments over ssh.
set -euo pipefail

mapfile -t files < <(find recovery/starter -name '*.sh' -o -name '*.bash' | sort)
"$@" --shell=bash --exclude=SC2034,SC2154,SC2119,SC2120 "${files[@]}"

{
    bash -c 'source recovery/starter/lib/defaults.bash && printf "export %s=\n" "${host_facts[@]}"' # their names are computed
    cat recovery/starter/{lib/*.bash,lib/host/*.bash,*.sh}
} | "$@" --shell=bash --include=SC2034,SC2154 -
