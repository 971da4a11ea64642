package drill_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/reports"
)

// lost is a small drill that loses its host and restores the newest backup on a
// new one, after the steps given.
func lost(before ...harness.Step) harness.Scenario {
	s := crash()
	s.Name, s.Summary = "lost", "the only host is lost, and a backup restored"
	s.Backups = harness.BackupJob{Every: 300 * time.Millisecond}
	s.Break = []harness.Fault{fault.LoseHost{Who: harness.Everyone}}
	s.Recover = append(append(stepList{
		{Name: "order a host", Do: harness.NewHosts{Names: []string{"m1"}}},
	}, before...), append([]harness.Step{
		{Name: "fetch", On: harness.Everyone, Do: harness.FetchBackup{To: "/root/x.db"}, Completes: harness.Fetch},
	}, rkeRestored()[1:]...)...)
	s.Promises = []harness.Check{check.ProcedureCompleted{}, check.CutAtSnapshot{}, check.ServiceRestored{}}
	return s
}

// evidence is what a drill left.
func evidence(t *testing.T, report reports.Report) *harness.Evidence {
	t.Helper()
	ev, done, err := drill.OpenEvidence(report.Directory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := done(); err != nil {
			t.Error(err)
		}
	})
	return ev
}

// What a snapshot policy needs is measured, adds up, and is the same when it is
// judged again. Evidence that older versions left has less of it and no other
// verdict.
func TestPolicyFiguresAreMeasured(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const every = 2 * time.Second
	o := drill.Options{PreloadKeys: 100, BackupEvery: every, Promises: []harness.Check{check.LossWithinPolicy{Interval: every}}}
	report, err := r.run(t.Context(), t, lost(), o)
	if err != nil {
		t.Fatal(err)
	}
	// On a busy machine a backup can take longer than the interval. Then the loss is measured, but not judged.
	overran := false
	for _, f := range report.Findings {
		if f.Verdict == harness.Inconclusive && strings.Contains(f.Detail, "longer than the backup interval") {
			overran = true
		} else if f.Verdict != harness.Held && f.Kind != harness.Hazard {
			t.Fatalf("got %s: %+v, want every premise and promise to hold", report.Verdict, report.Findings)
		}
	}
	kept := 0
	for _, b := range report.Backups {
		if b.Problem != "" {
			continue
		}
		if parts := b.Snapshot + b.Verify + b.Upload; b.Snapshot == 0 || b.Status == 0 || b.Verify == 0 || b.Upload == 0 || parts < b.Took || parts > b.Took+3 || b.Bytes == 0 || b.Revision == 0 {
			t.Errorf("got %+v with phases of %d ms in total, want every figure set and the phases to add up", b, parts)
		}
		if b.Kept {
			kept++
		}
	}
	if kept < 2 {
		t.Errorf("%d were kept: %+v, want at least 2", kept, report.Backups)
	}
	if f := report.Fetches; len(f) != 1 || f[0].Host != "m1" || f[0].Fetch == 0 || f[0].Verify == 0 || f[0].Bytes == 0 || f[0].At < report.Moments["procedure-began"] {
		t.Errorf("fetched %+v, want one measured fetch to m1 during the procedure", f)
	}
	if p := report.Phases; p.FirstAck == 0 || p.Recovered <= p.FirstAck || p.Recovered < report.Gaps[0].To-report.Moments["struck"]-30 {
		t.Errorf("phases are %+v, gaps %+v, want the recovery to end after the first acknowledgement and the gap", p, report.Gaps)
	}
	if l := report.Loss; l == nil || l.Bound <= every.Milliseconds() || l.LostSpan > l.Bound && !overran {
		t.Errorf("lost %+v, want a loss within a bound that exceeds the interval", l)
	}
	var phases []string
	for _, s := range report.Steps {
		phases = append(phases, s.Phase)
	}
	if got := strings.Join(phases, ","); got != ",fetch,,,," {
		t.Errorf("the steps complete %q, want only the second of six to complete the phase fetch", got)
	}
	if s := report.Strikes; len(s) != 1 || s[0].Took == 0 || !slices.Equal(s[0].Hosts, []string{"m1"}) || s[0].At < report.Moments["struck"] {
		t.Errorf("struck %+v, want one measured strike on m1", s)
	}
	tracks(t, report)
	again, err := drill.Rejudge(report.Directory)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(report, again); diff != "" {
		t.Errorf("judged again (-want +got):\n%s", diff)
	}
	ev := evidence(t, report)
	older(ev)
	is, err := drill.Judge(ev)
	if err != nil || is.Verdict != report.Verdict || is.Tracks != nil || is.Fetches != nil || len(is.Backups) != len(report.Backups) || is.Backups[0].Snapshot != 0 {
		t.Errorf("of older evidence: got %s, %v, %+v, want the same verdict and backups, without the newer figures", is.Verdict, err, is)
	}
}

// tracks looks whether the one host is drawn as it was lost and ordered anew.
func tracks(t *testing.T, report reports.Report) {
	t.Helper()
	if len(report.Tracks) != 1 {
		t.Fatalf("tracks are %+v, want one", report.Tracks)
	}
	m1 := report.Tracks[0]
	if len(m1.Power) != 2 || len(m1.Etcd) < 2 || m1.Power[0].To == nil || m1.Power[1].To != nil || m1.Etcd[len(m1.Etcd)-1].To != nil {
		t.Fatalf("got %+v, want 2 spans of power and at least 2 of etcd, with the last ones open", m1)
	}
	if gone := *m1.Power[0].To; gone < report.Moments["struck"] || m1.Power[1].From < report.Moments["procedure-began"] || m1.Etcd[1].From < m1.Power[1].From {
		t.Errorf("got %+v, and the moments are %v, want a power loss after the strike, and a restart after the procedure began", m1, report.Moments)
	}
}

// older takes out of evidence what older versions did not put there.
func older(ev *harness.Evidence) {
	ev.Starts, ev.Fetches = nil, nil
	for i := range ev.Backups {
		ev.Backups[i].Snapshot, ev.Backups[i].Verify, ev.Backups[i].Upload = 0, 0, 0
	}
	for i := range ev.Steps {
		ev.Steps[i].Completes = ""
	}
}

// awaited strikes once another backup was taken.
func awaited(ctx context.Context, s harness.Strike) error {
	if err := s.AwaitBackup(ctx); err != nil {
		return err
	}
	return stop(ctx, s)
}

// Only as many backups stay as the policy keeps, and files of others beside them stay, too.
func TestOldBackupsAreRemoved(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	at := filepath.Join(t.TempDir(), "store")
	theirs := filepath.Join(at, "backup-001.db")
	if err := errors.Join(os.Mkdir(at, 0o700), os.WriteFile(theirs, []byte("theirs"), 0o600)); err != nil {
		t.Fatal(err)
	}
	s := stopped(harness.Step{Name: "fetch", On: harness.Everyone, Do: harness.FetchBackup{To: "/root/x.db"}})
	s.Break = []harness.Fault{blow(awaited)}
	s.Backups = harness.BackupJob{Every: 150 * time.Millisecond, Keep: harness.Retention{Count: 1}}
	report := r.held(t, s, drill.Options{Store: at})
	var there, gone []string
	for _, b := range evidence(t, report).Backups {
		switch {
		case b.Removed != 0:
			gone = append(gone, b.Name)
		case b.Kept():
			there = append(there, b.Name)
		}
	}
	if len(there) != 1 || len(gone) < 2 || slices.Max(gone) > there[0] || report.Fetches[0].Backup != there[0] {
		t.Errorf("%q are there, %q are removed, fetched %+v, want only the newest of at least 3 to be kept and fetched", there, gone, report.Fetches)
	}
	if found, err := filepath.Glob(filepath.Join(at, "*", "*.db")); err != nil || len(found) != 1 || read(t, theirs) != "theirs" {
		t.Errorf("got %v, %v, want one backup, and the user's file unchanged", found, err)
	}
}

// With StoreCleared a drill removes everything that it put into the user's store, also when the harness
// breaks. Objects of others stay.
func TestADrillClearsTheStore(t *testing.T) {
	if !alone(t) {
		return
	}
	for name, c := range map[string]struct{ bucket, breaks, keeps bool }{
		"a directory, held":  {},
		"a directory, kept":  {keeps: true},
		"a bucket, held":     {bucket: true},
		"a bucket, it broke": {bucket: true, breaks: true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			o := drill.Options{Store: filepath.Join(t.TempDir(), "store")}
			if c.bucket {
				_, o = bucketServed(t)
			}
			o.StoreCleared = !c.keeps
			at, err := store.Open(t.Context(), o.Store, store.Options{Endpoint: o.S3Endpoint})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = at.Close() })
			if _, err := at.Put(t.Context(), "daily/theirs.db", 6, strings.NewReader("theirs")); err != nil {
				t.Fatal(err)
			}
			s := rkeLike(rkeRestored()...)
			if c.breaks {
				s.Break = []harness.Fault{blow(func(context.Context, harness.Strike) error { return errors.New("no hammer") })}
			}
			report, err := r.run(t.Context(), t, s, o)
			if (err != nil) != c.breaks || err == nil && report.Verdict != harness.Held {
				t.Fatalf("got %v, %+v, want error=%v, and held without an error", err, report.Findings, c.breaks)
			}
			left, err := at.List(t.Context())
			ours := slices.DeleteFunc(left, func(o store.Object) bool { return o.Name == "daily/theirs.db" })
			if err != nil || len(ours) == len(left) || c.keeps != (len(ours) >= 3) || !c.keeps && len(ours) > 0 {
				t.Errorf("left in the store: %+v, %v, want the user's files, and ours kept=%v", left, err, c.keeps)
			}
		})
	}
}

// A backup that is kept as it came is verified when it is fetched, and an older one
// is taken in its place: the evidence tells which, and what came back is that.
func TestADamagedBackupIsKeptUnverified(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	newest := ""
	s := lost(harness.Step{Name: "spoil", Do: act(func(context.Context, harness.Host) (harness.Output, error) {
		found, err := filepath.Glob(filepath.Join(r.latest(t), "backups", "*.db"))
		if err != nil || len(found) < 2 {
			return harness.Output{}, errors.Join(err, errors.New("two backups are needed"))
		}
		newest = filepath.Base(found[len(found)-1])
		return harness.Output{}, flipABit(found[len(found)-1])
	})})
	report := r.held(t, s, drill.Options{BackupUnverified: true, KeepData: true})
	for _, b := range report.Backups {
		if b.Verify != 0 || (b.Name == newest) != strings.HasPrefix(b.Problem, "skipped") {
			t.Errorf("got %+v, want no verification, and only the damaged %s skipped", b, newest)
		}
	}
	if f := report.Fetches; len(f) != 1 || f[0].Backup >= newest {
		t.Errorf("fetched %+v, want one backup that is older than the damaged %s", f, newest)
	}
	says(t, findingOf(t, report, "cut-at-snapshot").Detail, newest+" was skipped")
	ev := evidence(t, report)
	if why, looked := ev.PassedOver(newest); !looked || !strings.Contains(why, "checksum") {
		t.Errorf("got checked=%v and the reason %q, want a wrong checksum", looked, why)
	}
	for _, b := range ev.Backups {
		if b.Verified || b.Kept() != b.Unverified {
			t.Errorf("got %+v, want a backup that is unverified if it is kept", b)
		}
	}
}

// A job that stops without a word loses more than its interval explains, and a
// policy's own promise tells.
func TestDeadBackupJobViolatesThePolicy(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	s := lost()
	s.Backups.Dies = 2
	const every = time.Second
	report, err := r.run(t.Context(), t, s, drill.Options{BackupEvery: every, Promises: []harness.Check{check.LossWithinPolicy{Interval: every}}})
	if err != nil {
		t.Fatal(err)
	}
	bound := findingOf(t, report, "loss-within-policy")
	if report.Verdict != harness.Violated || bound.Verdict != harness.Violated || len(bound.Offending) == 0 {
		t.Errorf("got %s: %+v, want a violated bound with offending entries", report.Verdict, report.Findings)
	}
	if f := findingOf(t, report, "cut-at-snapshot"); f.Verdict != harness.Held {
		t.Errorf("got %+v, want the verdict held", f)
	}
	if len(report.Backups) != 2 || report.Loss.LostSpan <= report.Loss.Bound || report.Moments["struck"]-report.Backups[1].At < (harness.DeadFor*every).Milliseconds() {
		t.Errorf("got backups %+v, lost %+v, struck at %d ms, want 2 backups, a strike long after them, and a loss beyond the bound", report.Backups, report.Loss, report.Moments["struck"])
	}
}
