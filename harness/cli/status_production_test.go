package cli

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/reports"
)

// rehearseBackup rehearses a plain backup of the plan's cluster, after a change.
func (s *statusApp) rehearseBackup(change func(*reports.Rehearsal)) {
	s.t.Helper()
	s.changeRehearsal = func(r *reports.Rehearsal) {
		r.Source.Bytes = 1 << 20
		r.Snapshot = &reports.RehearsedFile{TakenOf: []string{"m1", "m2", "m3"}}
		change(r)
	}
	s.call("rehearse", exitHeld)
}

// expectDifference fails unless a difference with these texts is all that prevents READY.
func (s *statusApp) expectDifference(texts ...string) {
	s.t.Helper()
	s.call("status", exitInconclusive, append(texts, "NOT PROVEN: 1 of 1")...)
	s.same("the next command", s.typeLine("next:"), "firedrill help differences")
	expectTexts(s.t, s.stdout.String(), "backup-job")
	s.expectRecord(append(texts, "Open 1")...)
}

// followNext types the next command of the status, and expects READY.
func (s *statusApp) followNext(want string) {
	s.t.Helper()
	s.call("status", exitInconclusive)
	s.same("the next command", s.typeLine("next:"), want)
	s.call("status", exitHeld)
}

// addStandInJob names a script as the backup job. The drills then restore files with this packing.
func (s *statusApp) addStandInJob(packed ...string) {
	writeInput(s.t, "cluster/all/usr/local/sbin/drill-backup", "#!/bin/sh\n# "+strings.Join(packed, " and ")+"\n")
	writeInput(s.t, "cluster/cluster.yaml", "backup-job: {script: /usr/local/sbin/drill-backup, files: [/var/backups/etcd]}\n")
	s.change = func(r *reports.Report) { r.Restored.Packed = packed }
}

func TestReadyNeedsADrillWithTheBackupsPacking(t *testing.T) {
	s := newReadyApp(t)
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Packed = "gzip" })
	s.expectDifference("your backup is packed (gzip), but no drill gave the runbook such a file", "backup-job", "cannot run in a drill")
	s.call("status --json --prometheus s.prom", exitInconclusive, `"differences":[{"name":"packing"`, `"advice":`)
	expectTexts(t, fileText(t, "s.prom"), `firedrill_status_differences{plan="firedrill.yaml"} 1`)

	s.addStandInJob("gzip")
	s.followNext("firedrill test")

	s.rehearseBackup(func(*reports.Rehearsal) {})
	s.expectDifference("your backup is a plain snapshot", "packed (gzip)", "point `backups`", "agree with the nodes")
	s.same("the advice asks for a job", strings.Contains(s.stdout.String(), "name your job"), "false")
	s.addStandInJob("")
	s.followNext("firedrill test")
}

func TestReadyAfterBackupsPointToTheJobsDestination(t *testing.T) {
	s := newReadyApp(t)
	s.addStandInJob("gzip")
	s.call("test", exitHeld)
	s.rehearseBackup(func(*reports.Rehearsal) {})
	s.expectDifference("point `backups`")

	writeInput(t, "packed/newest.db", "whole")
	s.edit("./backups", "./packed")
	s.changeRehearsal = func(r *reports.Rehearsal) {
		r.Source.Packed = "gzip"
		r.Snapshot = &reports.RehearsedFile{}
	}
	s.followNext("firedrill rehearse")
}

func TestReadyNeedsToKnowWhichFileTheRunbookRead(t *testing.T) {
	s := newReadyApp(t)
	s.addStandInJob("", "gzip")
	s.call("test", exitHeld)
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Packed = "gzip" })
	s.expectDifference("does not show which of them the runbook read", "leaves only")

	s.addStandInJob("gzip")
	s.followNext("firedrill test")
}

func TestReadyWithAnEncryptedBackup(t *testing.T) {
	const same, differs = "", "no drill gave the runbook such a file"
	const assumesCipher, assumesContent = "assumed: the drill's backup had the same cipher", "assumed: inside its encryption"
	s := newReadyApp(t)
	for drilled, rehearsals := range map[string][]struct{ packed, cipher, want string }{
		"age, tar": {
			{"age, tar", "", same}, {"tar", "", differs}, {"age, gzip, tar", "", differs},
			{"command, tar", "gpg", differs}, {"command, tar", "unknown", differs},
			{"command, tar", "age", assumesContent}, {"command, tar", "", assumesCipher},
		},
		"gpg":            {{"command, gzip", "gpg", differs}, {"command, gzip", "", differs}},
		"gpg, gzip":      {{"command", "gpg", assumesContent}, {"age, gzip", "", differs}, {"command, tar", "gpg", differs}},
		"tar, gpg":       {{"tar, command", "gpg", assumesContent}, {"command", "gpg", differs}},
		"unknown":        {{"command", "unknown", assumesCipher}},
		"gzip":           {{"command, gzip", "", differs}},
		"encrypted, tar": {{"age, tar", "", assumesCipher}, {"tar, command", "gpg", assumesCipher}, {"tar", "", differs}}, // of a release
		"encrypted":      {{"tar, age", "", assumesCipher}, {"tar, age, gzip", "", differs}, {"command, gzip", "gpg", differs}},
	} {
		s.addStandInJob(drilled)
		s.call("test", exitHeld)
		for _, c := range rehearsals {
			t.Logf("the drill: %s; the rehearsal: %+v", drilled, c)
			s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Packed, r.Source.Cipher = c.packed, c.cipher })
			if c.want == differs {
				s.call("status", exitInconclusive, differs)
				continue
			}
			s.call("status", exitHeld, c.want)
			s.same("something is assumed", strings.Contains(s.stdout.String(), "assumed:"), fmt.Sprint(c.want != same))
		}
	}
}

func TestReadyNeedsADrillWithTheBackupsCipher(t *testing.T) {
	s := newReadyApp(t)
	s.addStandInJob("age, tar")
	s.call("test", exitHeld)
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Packed, r.Source.Cipher = "command, tar", "gpg" })
	s.expectDifference("your backup is packed (gpg, tar)", "packed (age, tar)", "agree with the nodes")

	s.addStandInJob("gpg, tar")
	s.followNext("firedrill test")
}

func TestAColleaguesDecryptCommandCounts(t *testing.T) {
	s := newReadyApp(t)
	s.edit("rto:", "rehearse: {decrypt-command: age -d -i team.key}\nrto:")
	s.same("exit code", s.execute(t.Context(), "rehearse", "--decrypt-command", "age -d -i own.key"), "0")
	s.call("status", exitHeld)
}

func TestReadyNeedsADrillWithTheBackupsAuthentication(t *testing.T) {
	s := newReadyApp(t)
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Snapshot.Auth = true })
	s.expectDifference("your backup has authentication enabled", "`auth: password`")

	writeInput(t, "cluster/cluster.yaml", "auth: password\n")
	s.change = func(r *reports.Report) { r.Restored.Auth = true }
	s.followNext("firedrill test")

	s.rehearseBackup(func(*reports.Rehearsal) {})
	s.expectDifference("your backup has no authentication", "`auth: none`")

	writeInput(t, "cluster/cluster.yaml", "auth: none\n")
	s.change = func(*reports.Report) {}
	s.followNext("firedrill test")
}

// In these two tests, production has the built-in etcd, because the advice would download any other version.
func TestReadyNeedsADrillWithTheNodesEtcd(t *testing.T) {
	s := newReadyApp(t)
	writeInput(t, "cluster/cluster.yaml", "etcd-version: "+embedded.Version+"\n")
	s.change = func(r *reports.Report) {
		r.VersionMismatch = &reports.VersionMismatch{Drill: "3.4.23", Nodes: embedded.Version}
	}
	s.call("test", exitHeld)
	s.expectDifference("the drill ran etcd 3.4.23, but your nodes run "+embedded.Version, "`etcd-version: nodes`", "etcd-bin")

	s.edit("rto:", "etcd-version: nodes\nrto:")
	s.change = func(r *reports.Report) { r.EtcdVersion = embedded.Version }
	s.followNext("firedrill test")
}

func TestReadyNeedsADrillWithTheBackupsEtcd(t *testing.T) {
	s := newReadyApp(t)
	s.change = func(r *reports.Report) { r.EtcdVersion = "3.5.21" }
	s.call("test", exitHeld)
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Snapshot.ClusterVersion = embedded.Version })
	s.expectDifference("the drill ran etcd 3.5.21, but etcd 3.", "wrote your backup", "`etcd-version: nodes`")

	writeInput(t, "cluster/cluster.yaml", "etcd-version: "+embedded.Version+"\n")
	s.edit("rto:", "etcd-version: nodes\nrto:")
	s.change = func(r *reports.Report) { r.EtcdVersion = embedded.Version }
	s.followNext("firedrill test")
}

func TestReadyNeedsABackupWithTheClustersPeerURLs(t *testing.T) {
	s := newReadyApp(t)
	s.change = func(r *reports.Report) { r.Restored.PeerURLs = []string{"http://m1:2380", "http://m2:2380"} }
	s.call("test", exitHeld)
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Snapshot.PeerURLs = []string{"http://staging-1:2380"} })
	s.expectDifference("your backup has members at http://staging-1:2380", "`backups`")

	writeInput(t, "production/newest.db", "whole")
	s.edit("./backups", "./production")
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Snapshot.PeerURLs = []string{"http://m2:2380", "http://m4:2380"} })
	s.call("status", exitHeld)
}

// newAppWithOtherPeerURLs has a cluster directory with the members' real names, and with other ports than production.
func newAppWithOtherPeerURLs(t *testing.T) *statusApp {
	s := newReadyApp(t)
	s.change = func(r *reports.Report) {
		_, rest, _ := strings.Cut(fileText(t, "cluster/m1/etc/default/etcd"), "ETCD_INITIAL_ADVERTISE_PEER_URLS=")
		r.Restored.PeerURLs = strings.Fields(rest)[:1]
	}
	s.call("test", exitHeld)
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Snapshot.PeerURLs = []string{"http://m1:2390", "https://m1:2390"} })
	s.expectDifference("initial-advertise-peer-urls")
	return s
}

func TestReadyAfterThePeerURLsAreCorrected(t *testing.T) {
	s := newAppWithOtherPeerURLs(t)
	for _, host := range []string{"m1", "m2", "m3"} {
		file := "cluster/" + host + "/etc/default/etcd"
		writeInput(t, file, strings.ReplaceAll(fileText(t, file), ":2380", ":2390"))
	}
	s.followNext("firedrill test")
}

func TestAnExpectedMemberReplacesThePeerURLs(t *testing.T) {
	s := newAppWithOtherPeerURLs(t)
	s.edit("rto:", "rehearse: {expect-member: m1}\nrto:")
	s.call("rehearse", exitHeld)
	s.call("status", exitHeld)
}

func TestReadyNeedsADrillThatRestoredABackup(t *testing.T) {
	s := newReadyApp(t)
	for _, disaster := range []string{"quota-exceeded", "quorum-lost"} {
		writeInput(t, planfile.Name, strings.Replace(smallPlan, "data-lost", disaster, 1))
		s.call("test", exitHeld)
		s.expectDifference("no runbook restores a backup", "data-lost", "firedrill runbook new data-lost", "current; no runbook restores a backup")
	}

	s.call("runbook new data-lost runbooks/from-backup.sh --cluster ./cluster", exitHeld)
	s.edit("disasters:", "disasters:\n  data-lost: {runbook: runbooks/from-backup.sh, arg: ['{backup}'], input: ['yes']}")
	s.change = func(r *reports.Report) { r.Verdict = harness.Held }
	s.followNext("firedrill test --pending")
}

func TestReadyWithAReleasedReportAlone(t *testing.T) {
	s := newReadyApp(t)
	s.change = func(r *reports.Report) { r.Restored = nil }
	s.call("test --report drill.json", exitHeld)
	s.call("rehearse --report rehearsal.json", exitHeld)
	s.call("status drill.json rehearsal.json", exitHeld, "assumed: the drill's backup was like yours")
}

func TestReadyNeedsARestoreOfTheBackupsSize(t *testing.T) {
	needs.Declare(t, needs.CPU)
	for name, c := range map[string]struct{ old, text, command string }{
		"without sizes":  {"24h", "24h", "firedrill policy"},
		"smaller sizes":  {"24h", "24h, sizes: [7MiB]", "firedrill policy --sizes 64MiB"},
		"without an rto": {"rto: 5m", "", "firedrill policy"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newReadyApp(t)
			s.edit(c.old, c.text)
			s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Bytes = 7 << 20 })
			s.call("policy --out firedrill-runs/small", exitHeld)
			s.call("status", exitHeld)

			s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Bytes = 1 << 30 })
			s.call("status", exitInconclusive, "not measured at 1.0 GiB")
			s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Bytes = 64<<20 + 32 })
			s.followNext(c.command)
			s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Bytes = 70 << 20 })
			s.call("status", exitHeld)
		})
	}
}

func TestTheSizeIsThatOfTheDecidingRehearsal(t *testing.T) {
	s := newReadyApp(t)
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Bytes = 1 << 30 })
	s.changeRehearsal = func(r *reports.Rehearsal) {
		r.Source.Bytes = 1 << 20
		r.Snapshot = &reports.RehearsedFile{}
	}
	s.call("rehearse --pick random", exitHeld)
	s.call("status", exitInconclusive, "not measured at 1.0 GiB")
	s.call("policy --dry-run", exitHeld, "sizes 1.0 GiB")
}

func TestReadyAfterTheSizesAreRemoved(t *testing.T) {
	s := newReadyApp(t)
	s.edit("24h", "24h, sizes: [7MiB]")
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Bytes = 16 << 20 })
	s.call("status", exitInconclusive, "remove `sizes`")

	s.edit(", sizes: [7MiB]", "")
	s.followNext("firedrill policy")
}

func TestReadyAfterALargerSnapshotIsPreloaded(t *testing.T) {
	s := newReadyApp(t)
	s.edit("24h", "24h, preload-from: sample-backup.db")
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Bytes = 16 << 20 })
	s.call("policy --out firedrill-runs/small", exitHeld)
	s.call("status", exitInconclusive, "`preload-from` in firedrill.yaml must name a snapshot of about that size")

	_, err := dataset.Write(t.Context(), "large.db", dataset.Spec{Keys: 32, ValueSize: 512 << 10})
	s.must(err)
	s.edit("sample-backup.db", "large.db")
	s.followNext("firedrill policy")
}

func TestPolicyFollowsTheRehearsalInANewPlan(t *testing.T) {
	s := newStatusApp(t)
	s.call("cluster new ours/nodes", exitHeld)
	t.Chdir("ours")
	s.call("init --cluster ./nodes", exitHeld)
	writeInput(t, "backups/newest.db", "whole")
	s.edit("# backups: s3://BUCKET/PREFIX", "backups: ./backups")
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Bytes = 1 << 30 })
	s.call("policy --dry-run --interval 24h", exitHeld, "sizes 1.0 GiB", "according to the last rehearsal")
}

func TestStatusNamesTheSizeThatPolicyCannotSee(t *testing.T) {
	s := newReadyApp(t)
	s.rehearseBackup(func(r *reports.Rehearsal) { r.Source.Bytes = 1 << 30 })
	s.call("policy --dry-run", exitHeld, "sizes 1.0 GiB", "according to the last rehearsal")
	s.must(os.Rename(defaultRunsDir, "artifact"))
	s.call("status artifact", exitInconclusive, "next: firedrill policy --sizes 1024MiB")
}

func TestReadyAfterTheLinesOfACronFileAreChosen(t *testing.T) {
	s := newReadyApp(t)
	s.edit("rpo: 25h", "rpo: 2h")
	s.edit("{interval: 24h}", "{}")
	writeInput(t, "cluster/all/etc/cron.d/etcd-backup", "17 * * * * root etcdctl snapshot save /srv/latest.db\n30 3 * * * root find /srv -name '*.part' -delete\n")
	testWith := func(keys string, rarestHours int64) {
		writeInput(t, "cluster/cluster.yaml", "backup-job: {cron: /etc/cron.d/etcd-backup, files: [/srv]"+keys+"}\n")
		s.change = func(r *reports.Report) {
			r.BackupSchedule = &reports.BackupSchedule{Interval: 3_600_000, RarestInterval: rarestHours * 3_600_000}
		}
		s.call("test", exitHeld)
	}
	testWith("", 24)
	s.call("status", exitInconclusive, "up to 24 h between backups", "`backup-job.lines`")
	testWith(", lines: [1]", 1)
	s.call("status", exitHeld)
}
