package check_test

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

func foundFull(hosts ...string) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) { ev.FilledDisks = hosts }
}

// logOn returns a disk with these segments of a log in a directory.
func logOn(host, dir, head string, segments ...int) harness.HostDisk {
	disk := harness.HostDisk{Host: host, At: struckAt, LogHead: head}
	for _, n := range segments {
		disk.Files = append(disk.Files, harness.DiskFile{Path: fmt.Sprintf("%s/%016x-%016x.wal", dir, n, 1000*n)})
	}
	return disk
}

const walDir = "/var/lib/etcd/member/wal"

// logsEnd gives every member the segments 0 to 2, keeps the members, and leaves m3 with this disk.
func logsEnd(m3 harness.HostDisk) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		var members []harness.Member
		ev.DisksBegan, ev.Before, ev.Starts = nil, nil, nil
		for i, host := range harness.HostNames(1, 3) {
			members = append(members, harness.Member{ID: uint64(i + 1)})
			ev.Before = append(ev.Before, harness.MemberView{Host: host, MemberID: uint64(i + 1)})
			ev.DisksBegan = append(ev.DisksBegan, logOn(host, walDir, "own", 0, 1, 2))
		}
		ev.After = []harness.MemberView{{Host: "m1", Members: members}}
		ev.DisksAfter = []harness.HostDisk{ev.DisksBegan[0], ev.DisksBegan[1], m3}
	}
}

func m3StartsEmpty(ev *harness.Evidence, _ *book) {
	ev.Starts = append(ev.Starts, harness.HostStart{Host: "m3", At: struckAt + 1, EtcdStart: &harness.EtcdStart{Data: harness.NoData}})
}

func m3StartsOnOtherData(ev *harness.Evidence, _ *book) {
	ev.Starts = append(ev.Starts, harness.HostStart{Host: "m3", At: struckAt + 2, EtcdStart: &harness.EtcdStart{Data: harness.OtherData}})
}

func m3IsRestored(ev *harness.Evidence, _ *book) { ev.DisksAfter[2].LogRestored = true }

func m3GetsANewID(ev *harness.Evidence, _ *book) { ev.After[0].Members[2].ID = 4 }

func m3FormsItsOwnCluster(ev *harness.Evidence, _ *book) {
	ev.After = append(ev.After, harness.MemberView{Host: "m3", Members: []harness.Member{{ID: 4}}})
}

func m3HadNoLog(ev *harness.Evidence, _ *book) { ev.DisksBegan[2] = logOn("m3", walDir, "") }

func m3Keeps(segments int) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Settings.After.Members = map[string][]string{"m3": {fmt.Sprintf("max-wals=%d", segments)}}
	}
}

var diskFullCases = []judged{
	{check.DisksWereFull{}, "a majority", foundFull("m3", "m1"), harness.Held},
	{check.DisksWereFull{}, "one of three", foundFull("m2"), harness.Inconclusive},

	{check.WALKept{}, "the log grows", logsEnd(logOn("m3", walDir, "own", 0, 1, 2, 3)), harness.Held},
	{check.WALKept{}, "it is moved to another disk", logsEnd(logOn("m3", "/srv/wal", "own", 0, 1, 2)), harness.Held},
	{check.WALKept{}, "etcd purges it", logsEnd(logOn("m3", walDir, "later", 1, 2, 3, 4, 5)), harness.Held},
	{check.WALKept{}, "etcd purges it by max-wals", all(logsEnd(logOn("m3", walDir, "later", 1, 2)), m3Keeps(2)), harness.Held},
	{check.WALKept{}, "etcd is set to purge nothing", all(logsEnd(logOn("m3", walDir, "later", 2)), m3Keeps(0)), harness.Violated},
	{check.WALKept{}, "the member is restored", all(logsEnd(logOn("m3", walDir, "new", 0)), m3IsRestored), harness.Held},
	{check.WALKept{}, "a new log is moved to another disk", all(logsEnd(logOn("m3", "/srv/wal", "new", 0)), m3StartsEmpty, m3StartsOnOtherData), harness.Violated},
	{check.WALKept{}, "it is deleted while etcd starts", logsEnd(logOn("m3", walDir, "new", 0)), harness.Violated},
	{check.WALKept{}, "the member is replaced", all(logsEnd(logOn("m3", walDir, "new", 0)), m3StartsEmpty, m3GetsANewID), harness.Held},
	{check.WALKept{}, "it is moved away and back", all(logsEnd(logOn("m3", walDir, "own", 0, 1, 2)), m3StartsEmpty), harness.Held},
	{check.WALKept{}, "the oldest file is deleted", logsEnd(logOn("m3", walDir, "later", 1, 2)), harness.Violated},
	{check.WALKept{}, "the newest file is deleted", logsEnd(logOn("m3", walDir, "own", 0, 1)), harness.Violated},
	{check.WALKept{}, "all files are deleted", logsEnd(logOn("m3", walDir, "")), harness.Violated},
	{check.WALKept{}, "etcd begins a new log", all(logsEnd(logOn("m3", walDir, "new", 0)), m3StartsEmpty), harness.Violated},
	{check.WALKept{}, "a complication keeps a host off", all(logsEnd(harness.HostDisk{Host: "m3", Off: true}),
		complicated(harness.ComplicationRecord{Name: harness.HostUnreachable, Host: "m3"})), harness.Held},
	{check.WALKept{}, "only one list lacks the member", all(logsEnd(logOn("m3", walDir, "new", 0)), m3StartsEmpty, m3FormsItsOwnCluster), harness.Violated},
	{check.WALKept{}, "no log was seen at the beginning", all(logsEnd(logOn("m3", walDir, "")), m3HadNoLog), harness.Inconclusive},
	{check.WALKept{}, "a host is off", logsEnd(harness.HostDisk{Host: "m3", Off: true}), harness.Inconclusive},
	{check.WALKept{}, "the log is deleted on a complication's full disk", all(logDeleted, complicated(harness.ComplicationRecord{Name: harness.HostDiskFull, Host: "m3"})), harness.Violated},
	{check.WALKept{}, "the log is deleted while another host is unreachable", all(logDeleted, complicated(harness.ComplicationRecord{Name: harness.HostUnreachable, Host: "m1"})), harness.Violated},
	{check.WALKept{}, "the log is deleted, and no member list was seen", all(logDeleted, func(ev *harness.Evidence, _ *book) { ev.After[0].Members = nil }), harness.Violated},
	{check.WALKept{}, "the log of a member that was never seen is deleted", all(logDeleted, silentBefore("m3")), harness.Inconclusive},
	{check.WALKept{}, "a file in the middle of a long log is deleted", logsEnd(logOn("m3", walDir, "own", 0, 2, 3, 4, 5)), harness.Violated},
	{check.WALKept{}, "a disk cannot be read", logsEnd(harness.HostDisk{Host: "m3", Error: "it took 20 s"}), harness.Inconclusive},
	{check.WALKept{}, "a disk was not read at the beginning", all(logDeleted, func(ev *harness.Evidence, _ *book) { ev.DisksBegan = ev.DisksBegan[:2] }), harness.Inconclusive},
	{check.WALKept{}, "the log is deleted, and the only member list came with an error", all(logDeleted, m3GetsANewID, func(ev *harness.Evidence, _ *book) { ev.After[0].Error = "no alarms" }), harness.Violated},
}

var logDeleted = logsEnd(logOn("m3", walDir, ""))
