package faultkind

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// On returns every kind of fault, aimed at one of these hosts.
func On(host string, hosts []string) []Kind {
	one := []string{host}
	pair := withNext(host, hosts)
	who := harness.Hosts(host)
	return []Kind{
		{"kill-etcd", "kill etcd; its supervisor restarts it", EtcdRuns, Down, BySupervisor, fault.KillEtcd{Who: who}, one},
		{"pause-etcd", "pause etcd: its sockets stay open, but it does not respond", EtcdRuns, Down, Continue, fault.PauseEtcd{Who: who}, one},
		{"stop-etcd", "stop etcd", EtcdRuns, Down, Start, fault.StopEtcd{Who: who}, one},
		{"power-off", "power off the host without a clean shutdown", PoweredOn, Down, PowerOn, fault.PowerOff{Who: who}, one},
		{"lose-host", "destroy the host and its disk", Present, Down, Replace, fault.LoseHost{Who: who}, one},
		{"wipe-data", "empty etcd's data directory, and kill etcd", EtcdRuns, Unsound, Replace, fault.WipeData{Who: who}, one},
		{"ruin-data", "corrupt etcd's data so that etcd cannot start", EtcdRuns, Down, Replace, fault.RuinData{Who: who}, one},

		{"flip-database", "data: flip a bit in the database", EtcdServes, Unsound, Replace, fault.FlipBitInDatabase{Who: who}, one},
		{"flip-snapshot", "data: flip a bit in the newest snapshot", EtcdRuns, Unsound, Replace, fault.FlipBitInSnapshot{Who: who}, one},
		{"flip-wal", "data: flip a bit in the write-ahead log", EtcdRuns, Down, Replace, fault.FlipBitInWAL{Who: who}, one},
		{"truncate-wal", "data: truncate the write-ahead log", EtcdRuns, Unsound, Replace, fault.TruncateWAL{Who: who}, one},
		{"remove-wal-segment", "data: remove a segment of the write-ahead log", EtcdRuns, Unsound, Replace, fault.RemoveWALSegment{Who: who}, one},

		{"partition", "network: isolate the host from the other hosts", Present, Unreachable, Heal, fault.Partition{Who: who}, one},
		{
			"partition-pair", "network: isolate this host and the next from the others",
			Present, Unreachable, Heal, fault.Partition{Who: harness.Hosts(pair...)}, pair,
		},
		{
			"partition-inbound", "network: block traffic from the other hosts",
			Present, Unreachable, Heal, fault.Partition{Who: who, Direction: harness.Inbound}, one,
		},
		{
			"partition-outbound", "network: block traffic to the other hosts",
			Present, Unreachable, Heal, fault.Partition{Who: who, Direction: harness.Outbound}, one,
		},
		{"cut-clients", "network: isolate the host from the clients", Present, Unreachable, Heal, fault.CutClients{Who: who}, one},
		{"delay", "network: add 200 ms of latency each way", Present, Slow, Heal, fault.DelayLinks{Who: who, By: 200 * time.Millisecond}, one},
		{"lose-packets", "network: drop 10% of the host's packets", Present, Slow, Heal, fault.LosePackets{Who: who, Percent: 10}, one},
		{"flap", "network: flap the host's links, 5 s down and 5 s up", Present, Unreachable, Heal, fault.FlapLinks{Who: who, Every: 5 * time.Second}, one},

		{"disk-full", "disk: fill the file system", Present, Down, Heal, fault.FailDisk{Who: who, With: harness.NoSpace}, one},
		{"disk-old-logs", "disk: fill it with old logs, which can be deleted", PoweredOn, Down, Runbook, fault.FillDisk{Who: who}, one},
		{"disk-read-only", "disk: make the file system read-only", Present, Down, Heal, fault.FailDisk{Who: who, With: harness.ReadOnly}, one},
		{"disk-errors", "disk: input/output errors", Present, Down, Heal, fault.FailDisk{Who: who, With: harness.IOError}, one},
		{"slow-writes", "disk: slow each write by 20 ms", Present, Slow, Heal, fault.SlowWrites{Who: who, By: 20 * time.Millisecond}, one},
		{"slow-fsync", "disk: slow each fsync by 300 ms", Present, Slow, Heal, fault.SlowSync{Who: who, By: 300 * time.Millisecond}, one},
		{"cut-power", "power: power failure, losing unsynced writes", PoweredOn, Down, PowerOn, fault.CutPower{Who: who}, one},
		{"cut-all-power", "power: power failure on all hosts at once", Present, Down, PowerOn, fault.CutPower{Who: harness.Everyone}, hosts},

		{"exceed-quota", "quota: write until it is exceeded", EtcdServes, Unsound, Runbook, fault.ExceedQuota{Through: who}, one},
		{"raise-alarm", "quota: raise the NOSPACE alarm", EtcdServes, Unsound, Runbook, fault.RaiseAlarm{Who: who}, one},
		{"expire-certificates", "certificates: expire them and restart etcd", EtcdRuns, Unsound, Runbook, fault.ExpireCertificates{Who: who}, one},
	}
}

// Find returns the kind of this name; ok is false if the list lacks it.
func Find(kinds []Kind, name string) (k Kind, ok bool) {
	for _, k := range kinds {
		if k.Name == name {
			return k, true
		}
	}
	return Kind{}, false
}

// withNext returns a host and the one after it. The first comes after the last.
func withNext(host string, hosts []string) []string {
	if len(hosts) < 2 {
		return []string{host}
	}
	return []string{host, hosts[(slices.Index(hosts, host)+1)%len(hosts)]}
}
