package reports

import (
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAssumptionsFollowFromTheEvidence(t *testing.T) {
	restoreOnNewHost := func(ev *harness.Evidence) {
		ev.Gone = map[string]time.Duration{"m1": time.Second, "m2": time.Minute} // the recovery destroyed m2
		ev.Marks[harness.HistoryReplaced] = 3 * time.Second
		ev.Backups = []harness.Backup{{Name: "b1"}}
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
			[]string{"a prepared replacement for m1", "a backup that the drill supplied, and put on the new disk of m3"},
		},
		"empty machines": {
			func(ev *harness.Evidence) {
				ev.Replacement = &harness.ReplacementRecord{Kind: harness.ReplacementEmpty, Lost: ev.BornHosts, Hosts: ev.BornHosts}
			},
			[]string{"empty replacements with the old addresses for m1 and m2"},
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
		"a job without hosts": {
			func(ev *harness.Evidence) {
				ev.BackupJob = &harness.BackupJobRecord{InDisaster: &harness.DisasterRun{Serves: true, NotRun: "the job has lost all its hosts"}}
			},
			[]string{"no backup is due before the recovery (the job has lost all its hosts)"},
		},
	} {
		ev := &harness.Evidence{Cluster: "systemd", BornHosts: []string{"m1", "m2"}, Marks: map[harness.Mark]time.Duration{harness.ProcedureBegan: 2 * time.Second}}
		tt.change(ev)
		if got := assumedOf(ev); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
