# The keys and the events of a schedule, for the manual's reference/keys.md. Run `make manual` after a change.

- title: Keys of a schedule
  rows:
    - key: seed
      meaning: an integer that determines the clients' values
      default: 1
    - key: members
      meaning: the size of the cluster, from 1 to 9. m1 is the first leader.
      default: 3, or the members of `--cluster`
    - key: aged
      meaning: if `true`, the members begin with a Raft snapshot, a truncated log and a compacted history
      default: "`false`"
    - key: events
      meaning: a list of 1 to 1,000 events; required

- title: Events
  text: |-
    An event is `[meanwhile] KIND HOST [for TIME] [after TIME]`, as in `power-off m2 for 2s`. Each time is at most 10 minutes.

    - `for` repairs [a fault](faults.md) after this time, and the next event waits for that.
    - `after` is a pause before the event.
    - `meanwhile` injects a fault during the operation above it. `after` then counts from the start of that operation.
  column: kind
  rows:
    - key: kill-etcd
      meaning: Kills etcd. Its supervisor starts it again.
    - key: pause-etcd, stop-etcd, power-off
      meaning: Process and host faults. They end with `for` or `repair`.
    - key: partition, partition-pair, partition-inbound, partition-outbound, cut-clients, delay, lose-packets, flap
      meaning: Network faults. They end with `for` or `repair`.
    - key: disk-full, disk-read-only, disk-errors, slow-writes, slow-fsync, cut-power, cut-all-power
      meaning: Disk faults. They end with `for` or `repair`. `cut-all-power` names no host.
    - key: lose-host, ruin-data, flip-wal
      meaning: Faults that destroy the member's data. They last until the member is replaced.
    - key: repair
      meaning: Ends the fault on this host.
    - key: replace-member
      meaning: Removes the member, deletes its data, and adds a new voter on its host. The delay of a `meanwhile` fault counts from the removal.
    - key: replace-with-learner
      meaning: Does the same, but the new member is a learner until `promote-learner`, or until the end.
    - key: promote-learner
      meaning: Makes this learner a voter.
    - key: change-peer-url
      meaning: Adds a second peer URL, then removes it.
    - key: move-leader
      meaning: Makes this member the leader.
    - key: compact
      meaning: Compacts the older half of the history.
    - key: defragment
      meaning: Defragments this member's database.
    - key: restart
      meaning: Restarts this member.
    - key: upgrade
      meaning: Restarts the member with the newer etcd of `--etcd-bin OLD --etcd-bin NEW`. The others are upgraded at the end.
