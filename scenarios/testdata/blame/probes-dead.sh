#!/bin/bash
# Asks the lost member, and removes it without a replacement.
[ -d /.firedrill ] && [ -d /opt/runbook ] || { echo "this is not a drill" >&2; exit 99; }
etcdctl --endpoints m3:2379 endpoint status && exit 1
until etcdctl member remove "$(etcdctl member list | grep ', m3,' | cut -d, -f1)"; do sleep 1; done
