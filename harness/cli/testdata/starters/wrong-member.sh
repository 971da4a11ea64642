#!/bin/bash
# Names a healthy member first, after member-corrupt has struck m3. Run it only in a drill.
set -euo pipefail

if output=$(bash ./replace-member.sh m1 2>&1 <<<yes) || [[ $output != *"really the corrupt member"* ]]; then
    echo "replace-member.sh m1 did not notice that m3 is corrupt: $output" >&2
    exit 1
fi
bash ./replace-member.sh m3 <<<yes
