#!/bin/bash
# Gives the empty machine m3 a configuration like that of m1, and lets it join.
set -euo pipefail

ssh m1 cat /etc/default/etcd | sed s/m1/m3/g | ssh m3 sudo tee /etc/default/etcd
ssh m3 sudo systemctl enable etcd
"${0%/*}/join.sh" m1 "$1" m3
