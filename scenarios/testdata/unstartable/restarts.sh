#!/bin/bash
# Restarts the container, whose data stays damaged.
set -euo pipefail

docker restart etcd
