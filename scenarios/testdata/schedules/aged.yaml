# The log of an aged cluster is truncated, so the new member needs a snapshot from the leader.
members: 3
aged: true
events:
  - compact m1
  - defragment m2
  - kill-etcd m2
  - flip-wal m3
  - replace-with-learner m3
  - promote-learner m3
