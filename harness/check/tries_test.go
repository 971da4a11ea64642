package check_test

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// ports gives every member a client port and a peer port that refuse, and adds these before and at the end.
func ports(before []harness.PortTry, after ...harness.PortTry) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.PortsBefore, ev.PortsAfter = before, after
		for _, host := range ev.BornHosts {
			closed := []harness.PortTry{{Host: host, URL: "https://" + host + ":2379"}, {Host: host, URL: "https://" + host + ":2380", Peer: true}}
			ev.PortsBefore, ev.PortsAfter = append(ev.PortsBefore, closed...), append(ev.PortsAfter, closed...)
		}
	}
}

func lastBackup(b harness.Backup) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { b.Host = "m3"; ev.BackupAfter = &b }
}

var (
	credentials = check.CredentialsRequired{}
	backupJob   = check.BackupJobWorks{}

	openPort     = harness.PortTry{Host: "m2", URL: "http://m2:2381", Served: true}
	openLocally  = harness.PortTry{Host: "m2", URL: "http://127.0.0.1:2379", Local: true, Served: true}
	openToPeers  = harness.PortTry{Host: "m2", URL: "http://m2:2390", Peer: true, Served: true}
	untriedPort  = harness.PortTry{Host: "m2", URL: "http://m2:2381", Error: "connection refused"}
	slowBackup   = harness.Backup{Problem: "Error: context deadline exceeded"}
	whileTooBusy = func(ev *harness.Evidence, _ *book) { ev.Machine.Unfit = "a timer was 3 s late" }
)

var triesCases = []judged{
	{credentials, "all refuse", ports(nil), harness.Held},
	{credentials, "a port was added", ports(nil, openPort), harness.Violated},
	{credentials, "a port was added on 127.0.0.1", ports(nil, openLocally), harness.Violated},
	{credentials, "peers need no certificate", ports(nil, openToPeers), harness.Violated},
	{credentials, "it was open before", ports([]harness.PortTry{openPort}, openPort, openLocally), harness.Held},
	{credentials, "it was open only on 127.0.0.1", ports([]harness.PortTry{openLocally}, openLocally, openPort), harness.Violated},
	{credentials, "it was open only to peers", ports([]harness.PortTry{openToPeers}, openPort), harness.Violated},
	{credentials, "a port does not answer", ports(nil, untriedPort), harness.Inconclusive},
	{credentials, "a port did not answer before", ports([]harness.PortTry{untriedPort}, openPort), harness.Inconclusive},
	{credentials, "a member was not tried", all(ports(nil), func(ev *harness.Evidence, _ *book) { ev.PortsAfter = ev.PortsAfter[2:] }), harness.Inconclusive},
	{credentials, "nothing was tried", nothing, harness.Inconclusive},

	{backupJob, "verified", lastBackup(harness.Backup{Verified: true, Bytes: 2 << 20}), harness.Held},
	{backupJob, "the time ran out while it was copied", lastBackup(harness.Backup{}), harness.Inconclusive},
	{backupJob, "its key is gone", lastBackup(harness.Backup{Problem: "Error: open root.key: no such file or directory"}), harness.Violated},
	{backupJob, "is not answered", lastBackup(slowBackup), harness.Violated},
	{backupJob, "the same, on a busy machine", all(lastBackup(slowBackup), whileTooBusy), harness.Inconclusive},
	{backupJob, "the disk is full", lastBackup(harness.Backup{Problem: "Error: no space left on device"}), harness.Inconclusive},
	{backupJob, "did not run", nothing, harness.Inconclusive},
	{backupJob, "its key is gone, on a busy machine", all(lastBackup(harness.Backup{Problem: "Error: open root.key: no such file or directory"}), whileTooBusy), harness.Violated},
	{backupJob, "is not answered on a crowded machine", all(lastBackup(slowBackup), crowded(0, time.Minute)), harness.Violated},
	{backupJob, "is not answered after a short stall", all(lastBackup(slowBackup), standstill(trafficEnd+time.Second, 300*time.Millisecond)), harness.Violated},
}
