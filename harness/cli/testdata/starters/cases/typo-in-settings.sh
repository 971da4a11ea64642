#!/bin/bash
# A typo is pushed to the settings of all hosts. The data is intact, so the log is the evidence, and no rebuild is advised.
. ./lib.sh

stop "$all"
at "$all" 'echo ETCD_AUTO_COMPACTION_RETENTION=1d >>/etc/default/etcd; systemctl start etcd 2>/dev/null || systemctl stop etcd'
changes_nothing run 1 restore.sh --check
says 'etcd on m3 is: stopped. Its log ends with' '[Rr]etention' 'no recovery is needed if etcd starts on m1 m2 m3'
omits rebuild.sh

answers=no run 1 rebuild.sh m1
says '[Rr]etention' 'no rebuild is needed'
