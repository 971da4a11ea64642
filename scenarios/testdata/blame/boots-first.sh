#!/bin/bash
# Reboots the new machines while the survivor is stopped.
[ -d /.firedrill ] && [ -d /opt/runbook ] || { echo "this is not a drill" >&2; exit 99; }
ssh m1 sudo systemctl stop etcd
for h in m2 m3; do ssh $h sudo reboot; done
until etcdctl --endpoints m2:2379,m3:2379 endpoint health; do sleep 1; done
sleep 3
ssh m1 sudo systemctl start etcd
