#!/bin/bash
# The mistake: the directory is misspelled, and a pipe hides the failure.
set -e
name=$(find /var/backup/etcd -type f | sort | tail -n 1)
mkdir -p /tmp/restore
tar -xzf "$name.tgz" -C /tmp/restore
