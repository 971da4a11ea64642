package recovery

import "github.com/etcd-firedrill/firedrill/harness"

// SlowDisk is where etcd's documentation says what to do about a leader that is late with its heartbeats.
var SlowDisk = harness.Source{Document: "etcd FAQ", Section: "failed to send out heartbeat on time"}

// FasterDisk confirms that the leader's disk is slow, lets another member lead, and gives the host a faster disk.
type FasterDisk struct{ Leader string }

// Steps reads the fsync histogram. The FAQ recommends a p99 below 10 ms, and the next bucket boundary is 16 ms.
func (p FasterDisk) Steps(hosts []string) ([]harness.Step, error) {
	others, err := majorityWithout(hosts, p.Leader)
	if err != nil {
		return nil, err
	}
	slow := harness.Hosts(p.Leader)
	next := harness.Hosts(others[0])
	id := "ID of " + others[0]
	return []harness.Step{
		{Name: "confirm that fsync is slow on " + p.Leader, From: SlowDisk, On: slow, Precondition: true,
			Do: harness.Script(`counts() {
  metrics=$(wget -qO- {{client name}}/metrics) || exit 1
  fast=${metrics#*'wal_fsync_duration_seconds_bucket{le="0.016"} '} all=${metrics#*'wal_fsync_duration_seconds_count '}
  echo "${fast%%[!0-9]*} ${all%%[!0-9]*}"
}
set -- $(counts; sleep 2; counts)
echo "$(($3 - $1)) of $(($4 - $2)) fsyncs in 2 s took at most 16 ms"
[ $((100 * ($3 - $1))) -lt $((99 * ($4 - $2))) ]`)},
		findMember(others[0], id, next, SlowDisk),
		{Name: "let " + others[0] + " lead", On: next, Await: true,
			Do:  harness.Script(`{{etcdctl ` + quoted(hosts) + `}} move-leader {{known "` + id + `"}}`),
			Why: "every write waits for the leader's disk, and replacing a disk takes time"},
		{Name: "give " + p.Leader + " a faster disk", From: SlowDisk, On: slow, Do: harness.Heal{}},
		allHealthy(hosts, SlowDisk),
	}, nil
}
