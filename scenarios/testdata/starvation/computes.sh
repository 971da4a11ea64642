#!/bin/sh
# Needs about a second of CPU time on m1, and gives it ten.
timeout 10 ssh m1 'head -c 300M /dev/zero | sha256sum' || {
  echo "gave up"
  exit 1
}
