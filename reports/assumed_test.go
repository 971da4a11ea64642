package reports

import (
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAssumptionsFollowFromTheEvidence(t *testing.T) {
	const cut = 50
	restoreOnNewHost := func(ev *harness.Evidence) {
		ev.Gone = map[string]time.Duration{"m1": time.Second, "m2": time.Minute} // the recovery destroyed m2
		ev.Marks[harness.HistoryReplaced] = 3 * time.Second
		ev.Backups = []harness.Backup{{Name: "b1", Revision: cut}}
	}
	jobRanInDisaster := func(older, newer int64) func(*harness.Evidence) {
		return func(ev *harness.Evidence) {
			ev.BackupJob = &harness.BackupJobRecord{InDisaster: &harness.DisasterRun{}}
			ev.Backups = []harness.Backup{{Revision: older}, {Revision: newer, InDisaster: true}}
			ev.Starts = []harness.HostStart{{EtcdStart: &harness.EtcdStart{Data: harness.OtherData}}}
		}
	}
	for name, tt := range map[string]struct {
		change func(*harness.Evidence)
		want   []string
	}{
		"nothing": {func(*harness.Evidence) {}, nil},
		"a backup on a new disk": {
			func(ev *harness.Evidence) { restoreOnNewHost(ev); ev.BackupHosts = []string{"m1", "m2"} },
			[]string{"a prepared replacement for m1", "a backup that the drill supplied, and put on the new disk of m1"},
		},
		"a backup in a bucket": {restoreOnNewHost, []string{"a prepared replacement for m1", "a backup that the drill supplied"}},
		"a new machine with a backup": {
			func(ev *harness.Evidence) {
				restoreOnNewHost(ev)
				ev.Replacement = &harness.ReplacementRecord{Kind: harness.ReplacementNew, Lost: []string{"m1"}, Hosts: []string{"m3"}}
				ev.BackupHosts = []string{"m2", "m3"}
			},
			[]string{"a prepared replacement for m1", "a new machine has the lost host's ssh key", "a backup that the drill supplied, and put on the new disk of m3"},
		},
		"empty machines": {
			func(ev *harness.Evidence) {
				ev.Replacement = &harness.ReplacementRecord{Kind: harness.ReplacementEmpty, Lost: ev.BornHosts, Hosts: ev.BornHosts}
			},
			[]string{"empty replacements with the old addresses for m1 and m2", "a new machine has the lost host's ssh key"},
		},
		"a restore, and then a forced start": {
			func(ev *harness.Evidence) {
				ev.Backups = []harness.Backup{{Revision: cut}}
				ev.Starts = []harness.HostStart{{EtcdStart: &harness.EtcdStart{Forced: true}}}
			},
			[]string{"a backup that the drill supplied"},
		},
		"a survivor's snapshot":          {func(ev *harness.Evidence) { ev.Backups = []harness.Backup{{Revision: cut - 1}} }, nil},
		"the backup from the disaster":   {jobRanInDisaster(cut-1, cut), []string{"a backup that the job took after the disaster"}},
		"the backup before the disaster": {jobRanInDisaster(cut, cut+1), nil},
		"a member's database, read by code that was not recorded": {
			func(ev *harness.Evidence) {
				jobRanInDisaster(cut-1, cut)(ev)
				ev.Calls = []harness.StepCall{{Program: "eval", Action: harness.ActionChange, Text: "print_database ./member/snap/db"}}
			},
			[]string{"a member's data, or an identical backup that the job took after the disaster"},
		},
		"a job that needed a timeout": {
			func(ev *harness.Evidence) {
				jobRanInDisaster(cut, cut+1)(ev)
				ev.BackupJob.InDisaster.Failure = &harness.JobFailure{}
			},
			[]string{"a timeout for the backup job's etcdctl, which waited for an unreachable member"},
		},
		"a job, and a booted machine": {
			func(ev *harness.Evidence) {
				jobRanInDisaster(cut, cut+1)(ev)
				ev.Replacement = &harness.ReplacementRecord{Kind: harness.ReplacementBooted, Lost: []string{"m1"}, Hosts: []string{"m1"}}
			},
			[]string{"a prepared and booted replacement for m1", "no backup is due after a replacement has booted"},
		},
		"a machine without containers": {
			func(ev *harness.Evidence) {
				ev.Replacement = &harness.ReplacementRecord{Kind: harness.ReplacementPrepared, NoContainers: true, Lost: []string{"m1"}, Hosts: []string{"m1"}}
			},
			[]string{"a replacement with your files but no containers for m1"},
		},
		"no replacement": {
			func(ev *harness.Evidence) {
				ev.Replacement = &harness.ReplacementRecord{Kind: harness.ReplacementNone, Lost: []string{"m1"}}
			},
			nil,
		},
		"a small database, and a stub": {
			func(ev *harness.Evidence) {
				ev.Before = []harness.MemberView{{DBSize: 450 << 10}, {DBSize: 1}}
				ev.Assumptions = []string{"stubs for shop.service"}
			},
			[]string{"a database of only 450 KiB, too small to test timeouts", "stubs for shop.service"},
		},
		"another etcd": {
			func(ev *harness.Evidence) { ev.EtcdVersion, ev.NodesEtcdVersion = "3.7.3", "3.5.21" },
			[]string{"etcd 3.7.3, but your nodes run 3.5.21 (pass --etcd-version nodes)"},
		},
		"an unknown etcd": {func(ev *harness.Evidence) { ev.EtcdVersion = "3.7.3" }, []string{"etcd 3.7.3 (your nodes' version is unknown)"}},
		"a job without hosts": {
			func(ev *harness.Evidence) {
				ev.BackupJob = &harness.BackupJobRecord{InDisaster: &harness.DisasterRun{Serves: true, NotRun: "the job has lost all its hosts"}}
			},
			[]string{"no backup is due before the recovery (the job has lost all its hosts)"},
		},
	} {
		ev := &harness.Evidence{Cluster: "systemd", BornHosts: []string{"m1", "m2"}, Marks: map[harness.Mark]time.Duration{harness.ProcedureBegan: 2 * time.Second}}
		tt.change(ev)
		if got := assumedOf(ev, &harness.Loss{Cut: cut}); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
