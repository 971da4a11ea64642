#!/bin/bash
[ -d /.firedrill ] || { echo "this is not a drill" >&2; exit 99; }
set -e
docker stop ectd
