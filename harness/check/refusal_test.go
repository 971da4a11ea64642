package check_test

import (
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

var (
	stopped   = check.ProcedureRefused{}
	untouched = check.NothingChanged{}
)

// refusal makes the honest drill one whose procedure refused at once.
func refusal(ev *harness.Evidence, _ *book) {
	delete(ev.Marks, harness.HistoryReplaced)
	ev.Procedure = harness.ProcedureRecord{Refused: "step 1: the cluster is healthy", Within: time.Minute}
	ev.Steps = ev.Steps[:1]
	ev.After = before()
	ev.Starts, ev.DisksBegan, ev.DisksAfter = []harness.HostStart{}, nil, nil
	for _, host := range []string{"m1", "m2", "m3"} {
		ev.Starts = append(ev.Starts, harness.HostStart{Host: host, At: 50 * time.Millisecond})
		ev.DisksBegan = append(ev.DisksBegan, lies(host))
		ev.DisksAfter = append(ev.DisksAfter, lies(host))
	}
}

const (
	member   = harness.DataDir + "/member"
	database = member + "/snap/db"
	firstLog = member + "/wal/0000000000000000-0000000000000000.wal"
)

// lies is what lies on a host whose etcd runs.
func lies(host string) harness.HostDisk {
	d := harness.HostDisk{Host: host, Manifest: "a0", Database: true, LogHead: "b0"}
	for i, path := range []string{harness.DataDir, member, member + "/snap", database, member + "/wal", firstLog} {
		d.Files = append(d.Files, harness.DiskFile{Path: path, Inode: uint64(100 + i)})
	}
	return d
}

// began and ended alter what lay on m1 when the procedure began, and in the end.
func began(alter func(*harness.HostDisk)) func(*harness.Evidence, *book) {
	return all(refusal, func(ev *harness.Evidence, _ *book) { alter(&ev.DisksBegan[0]) })
}

func ended(alter func(*harness.HostDisk)) func(*harness.Evidence, *book) {
	return all(refusal, func(ev *harness.Evidence, _ *book) { alter(&ev.DisksAfter[0]) })
}

func bare(d *harness.HostDisk) { *d = harness.HostDisk{Host: d.Host, Files: d.Files[:1]} }

func unlooked(d *harness.HostDisk) { *d = harness.HostDisk{Host: d.Host, Error: "it took 20 s"} }

func isOff(d *harness.HostDisk) { *d = harness.HostDisk{Host: d.Host, Off: true} }

func empty(d *harness.HostDisk) { d.Files, d.Database, d.LogHead = nil, false, "" }

// loses takes a file away, with all that is in it.
func loses(path string) func(*harness.HostDisk) {
	return func(d *harness.HostDisk) {
		at := slices.IndexFunc(d.Files, func(f harness.DiskFile) bool { return f.Path == path })
		d.Files = slices.Delete(d.Files, at, at+1)
	}
}

// replaces puts another file in the place of one.
func replaces(path string) func(*harness.HostDisk) {
	return func(d *harness.HostDisk) {
		at := slices.IndexFunc(d.Files, func(f harness.DiskFile) bool { return f.Path == path })
		d.Files[at].Inode += 1000
	}
}

// logs has these parts of the log in the place of the first.
func logs(numbers ...int) func(*harness.HostDisk) {
	return func(d *harness.HostDisk) {
		d.Files = d.Files[:len(d.Files)-1]
		for _, n := range numbers {
			d.Files = append(d.Files, harness.DiskFile{Path: fmt.Sprintf("%s/wal/%016x-%016x.wal", member, n, 1000*n), Inode: uint64(105 + n)})
		}
	}
}

// absent is a host that is not there, from now on or from the beginning.
func absent(host string, then bool) func(*harness.Evidence, *book) {
	not := func(d harness.HostDisk) bool { return d.Host == host }
	return all(refusal, func(ev *harness.Evidence, b *book) {
		ev.Hosts = slices.DeleteFunc(ev.Hosts, func(h string) bool { return h == host })
		ev.DisksAfter = slices.DeleteFunc(ev.DisksAfter, not)
		if !then {
			ev.DisksBegan = slices.DeleteFunc(ev.DisksBegan, not)
		}
		unasked(host)(ev, b)
	})
}

// alike alters what lay, and lies, on m1, whose etcd does not run.
func alike(alter func(*harness.HostDisk)) func(*harness.Evidence, *book) {
	return all(silent("m1"), func(ev *harness.Evidence, _ *book) { alter(&ev.DisksBegan[0]); alter(&ev.DisksAfter[0]) })
}

// exit records that etcd ended on a host.
func exit(host string, at time.Duration, e harness.EtcdExit) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Exits = append(ev.Exits, harness.HostExit{Host: host, At: at, EtcdExit: e})
	}
}

// start records that etcd was started on a host.
func start(host string, at time.Duration) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, _ *book) {
		ev.Starts = append(ev.Starts, harness.HostStart{Host: host, At: at})
	}
}

var refusalCases = []judged{
	{stopped, "honest", refusal, harness.Held},
	{stopped, "completed", nothing, harness.Violated},
	{stopped, "failed", all(refusal, record(harness.ProcedureRecord{Failed: "step 2"})), harness.Violated},
	{stopped, "never began", all(refusal, without(harness.ProcedureBegan)), harness.Inconclusive},
	{stopped, "how it ended is not known", all(refusal, record(harness.ProcedureRecord{})), harness.Inconclusive},
	{check.ProcedureRefused{Because: "cluster is healthy"}, "for the reason that it should have", refusal, harness.Held},
	{check.ProcedureRefused{Because: "there is no disaster"}, "for another reason", refusal, harness.Inconclusive},
	{check.ProcedureRefused{Because: "there is no disaster"}, "completed, and not for that reason", nothing, harness.Violated},
	{stopped, "no step", all(refusal, func(ev *harness.Evidence, _ *book) { ev.Steps = nil }), harness.Inconclusive},
	{stopped, "never ended", all(refusal, without(harness.ProcedureEnded)), harness.Inconclusive},

	{untouched, "honest", refusal, harness.Held},
	{untouched, "etcd died before it", all(refusal, exit("m1", beganAt-1, harness.EtcdExit{Code: -1, Signal: "killed"})), harness.Held},
	{untouched, "etcd was stopped", all(refusal, exit("m1", beganAt, harness.EtcdExit{Asked: true})), harness.Violated},
	{untouched, "restored", all(refusal, mark(harness.HistoryReplaced, replacedAt)), harness.Violated},
	{untouched, "another list", all(refusal, func(ev *harness.Evidence, _ *book) { ev.After[2].Members = ev.After[2].Members[:2] }), harness.Violated},
	{untouched, "a new host", all(refusal, func(ev *harness.Evidence, _ *book) { ev.Before = ev.Before[:2] }), harness.Violated},
	{untouched, "a host was lost before", absent("m3", false), harness.Held},
	{untouched, "a host was lost", absent("m3", true), harness.Violated},
	{untouched, "a spare was not used", all(absent("m3", true), func(ev *harness.Evidence, _ *book) { bare(&ev.DisksBegan[2]) }), harness.Held},
	{untouched, "a host was destroyed, and ordered anew", all(refusal, func(ev *harness.Evidence, _ *book) { ev.Gone["m2"] = beganAt }), harness.Violated},
	{untouched, "a host was off for a while", all(refusal, func(ev *harness.Evidence, _ *book) {
		ev.Power = []harness.PowerRecord{{Host: "m2", At: endedAt}, {Host: "m2", At: trafficEnd, On: true}}
	}), harness.Violated},
	{untouched, "a host went off", ended(isOff), harness.Violated},
	{untouched, "a host was off", all(refusal, alike(isOff)), harness.Held},
	{untouched, "a host has no etcd", all(refusal, alike(bare)), harness.Held},
	{untouched, "a host came", all(refusal, func(ev *harness.Evidence, _ *book) { ev.DisksBegan = ev.DisksBegan[:2] }), harness.Violated},

	{untouched, "etcd was started", all(refusal, start("m1", beganAt)), harness.Violated},
	{untouched, "starts were not recorded", all(refusal, func(ev *harness.Evidence, _ *book) { ev.Starts = nil }), harness.Inconclusive},

	{untouched, "the manifest was rewritten", ended(func(d *harness.HostDisk) { d.Manifest = "a1" }), harness.Violated},
	{untouched, "the manifest was removed", ended(func(d *harness.HostDisk) { d.Manifest = "" }), harness.Violated},
	{untouched, "a manifest was written", began(func(d *harness.HostDisk) { d.Manifest = "" }), harness.Violated},
	{untouched, "the data were wiped", ended(empty), harness.Violated},
	{untouched, "there are data", began(empty), harness.Violated},
	{untouched, "the directory was put back", ended(replaces(member)), harness.Violated},
	{untouched, "the database was removed", ended(loses(database)), harness.Violated},
	{untouched, "the database was overwritten", ended(func(d *harness.HostDisk) { d.Database = false }), harness.Violated},
	{untouched, "the log was removed", ended(loses(firstLog)), harness.Violated},
	{untouched, "the log was overwritten", ended(func(d *harness.HostDisk) { d.LogHead = "b1" }), harness.Violated},
	{untouched, "the log's beginning was not full yet", began(func(d *harness.HostDisk) { d.LogHead = "" }), harness.Held},
	{untouched, "the log grew", ended(logs(0, 1)), harness.Held},
	{untouched, "a log appeared where no etcd runs", all(refusal, all(alike(func(d *harness.HostDisk) { d.Manifest = "" }), func(ev *harness.Evidence, _ *book) { logs(0, 1)(&ev.DisksAfter[0]) })), harness.Violated},
	{untouched, "the log's oldest parts were removed", ended(logs(2, 3, 4, 5, 6)), harness.Held},
	{untouched, "the log's only old part was removed", ended(logs(1)), harness.Inconclusive},
	{untouched, "a part from the middle of the log was removed", all(began(logs(0, 1, 2)), func(ev *harness.Evidence, _ *book) { logs(0, 2)(&ev.DisksAfter[0]) }), harness.Violated},
	{untouched, "disks were not looked at before", all(refusal, func(ev *harness.Evidence, _ *book) { ev.DisksBegan = nil }), harness.Inconclusive},
	{untouched, "one could not be looked at before", began(unlooked), harness.Inconclusive},
	{untouched, "one was not looked at after", all(refusal, func(ev *harness.Evidence, _ *book) { ev.DisksAfter = ev.DisksAfter[:2] }), harness.Inconclusive},
	{untouched, "no etcd was there", all(refusal, func(ev *harness.Evidence, _ *book) {
		for i := range ev.DisksBegan {
			isOff(&ev.DisksBegan[i])
			isOff(&ev.DisksAfter[i])
		}
	}), harness.Inconclusive},
	{untouched, "one does not answer", all(refusal, func(ev *harness.Evidence, _ *book) { ev.After[1].Error = "connection refused" }), harness.Inconclusive},
	{untouched, "one was not asked", all(refusal, func(ev *harness.Evidence, _ *book) { ev.After = ev.After[:2] }), harness.Inconclusive},
	{untouched, "one did not answer before", all(refusal, func(ev *harness.Evidence, _ *book) { ev.Before[0].Error = "refused" }), harness.Inconclusive},
	{untouched, "never began", all(refusal, without(harness.ProcedureBegan)), harness.Inconclusive},
	{untouched, "no disk was looked at after", all(refusal, func(ev *harness.Evidence, _ *book) { ev.DisksAfter = nil }), harness.Inconclusive},
	{untouched, "one could not be looked at after", ended(unlooked), harness.Inconclusive},
	{untouched, "one could not be looked at, and does not answer", all(began(unlooked), silent("m1")), harness.Inconclusive},
	{untouched, "the log has another beginning after a purge", all(ended(logs(2, 3, 4, 5, 6)), func(ev *harness.Evidence, _ *book) { ev.DisksAfter[0].LogHead = "b2" }), harness.Held},
	{untouched, "etcd wrote a snapshot", ended(gains(member + "/snap/0000000000000002-0000000000000100.snap")), harness.Held},
	{untouched, "the log was removed, and other files are left", all(refusal, func(ev *harness.Evidence, _ *book) {
		for _, disk := range []*harness.HostDisk{&ev.DisksBegan[0], &ev.DisksAfter[0]} {
			gains(member + "/wal/1.tmp")(disk)
			gains(member + "/wal2/1.wal")(disk)
		}
		loses(firstLog)(&ev.DisksAfter[0])
	}), harness.Violated},
}

func gains(path string) func(*harness.HostDisk) {
	return func(d *harness.HostDisk) { d.Files = append(d.Files, harness.DiskFile{Path: path, Inode: 200}) }
}
