#!/bin/bash
# Without --cluster, etcdctl defragments only the member that it connects to.
set -euo pipefail

revision=$(etcdctl endpoint status --write-out json | jq '.[0].Status.header.revision')
etcdctl --command-timeout 60s compact --physical "$revision"
etcdctl --command-timeout 60s defrag
etcdctl alarm disarm
