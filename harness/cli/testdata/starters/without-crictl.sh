#!/bin/bash
# Rebuilds the built-in kubeadm cluster from m1, on nodes that lack crictl. Run it only in a drill.
set -euo pipefail

for host in m1 m2 m3; do ssh -n "$host" sudo rm /usr/bin/crictl /usr/local/bin/crictl; done
bash ./rebuild.sh m1 <<<yes
