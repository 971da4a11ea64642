#!/bin/bash
# The mistake is the host name. The missing sendmail does not stop the script.
# Run it only in a drill.
[ -d /.firedrill ] && [ -d /opt/runbook ] || { echo "this is not a drill" >&2; exit 99; }
set -e
ssh m1 'sendmail oncall </dev/null; [ "$(hostname)" = etcd-1 ] || { echo "ERROR: wrong host" >&2; exit 1; }'
ssh m1 sudo systemctl start etcd
