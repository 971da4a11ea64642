package cli

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/reports"
)

// statusApp is an app in a directory of init, whose drills and rehearsals are imitated and stored. The evidence of such a drill is
// a second copy of its report.
type statusApp struct {
	*planApp
	now    time.Time
	change func(*reports.Report) // applies to each new drill

	changeRehearsal func(*reports.Rehearsal)
}

const restoreScript = "#!/bin/bash\n. ./lib.sh\nssh m1 chown etcd /var/lib/etcd\n"

func newStatusApp(t *testing.T) *statusApp {
	s := &statusApp{planApp: newPlanApp(t), now: time.Now().Add(-50 * time.Hour), change: func(*reports.Report) {}}
	writeInput(t, "runbooks/restore.sh", restoreScript)
	writeInput(t, "runbooks/lib.sh", "true\n")
	s.validate = func(harness.Scenario, drill.Options) error { return nil }
	s.changeRehearsal = func(*reports.Rehearsal) {}
	drillOfPolicy := s.run
	s.run = func(ctx context.Context, rt harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
		if o.BackupEvery == 0 {
			return s.storeDrills(ctx, rt, sc, o)
		}
		r, err := drillOfPolicy(ctx, rt, sc, o)
		r.Drill = s.nextID()
		return r, err
	}
	s.rehearse = s.rehearseFile
	s.rejudge = func(dir string) (reports.Report, error) { return readReport(filepath.Join(dir, "evidence.json")) }
	return s
}

func readReport(file string) (reports.Report, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return reports.Report{}, err
	}
	return reports.Decode(bytes.NewReader(text))
}

// nextID advances the clock, and returns the ID of a new run.
func (s *statusApp) nextID() string {
	s.now = s.now.Add(time.Second)
	return fmt.Sprintf("%x", s.now.Unix())
}

// storeDrills imitates a job. A plain restore fails if its runbook lacks chown.
func (s *statusApp) storeDrills(_ context.Context, _ harness.Runtime, sc harness.Scenario, o drill.Options) (r reports.Report, err error) {
	for _, r = range batch.Planned([]batch.Job{{Scenario: sc, Options: o}}) {
		r.Schema = reports.SchemaVersion
		r.Drill = s.nextID()
		r.Started = s.now
		r.Cluster = o.Cluster
		r.Phases.Outage = 12_340
		r.Rerun = o.Rerun
		r.Strict = o.Strict
		r.RTO = rtoOf(batch.Job{Scenario: sc}).Milliseconds()
		r.Directory = filepath.Join(o.Out, s.now.Format(batch.StampLayout)+"-"+sc.Name+"-"+r.Drill)
		r.Verdict = harness.Held
		if sc.Name == "data-lost" && o.Complication == "" && !strings.Contains(fileText(s.t, o.RunbookName), "chown") {
			r.Verdict = harness.Violated
		}
		if sc.Name == "data-lost" {
			r.Restored = &reports.RestoredBackup{Packed: []string{""}}
		}
		if o.Twice {
			r.Occurrence = cmp.Or(r.Occurrence, harness.FirstTime)
		}
		s.change(&r)
		r.Findings = append(r.Findings, promiseThat("members-serve", r.Verdict == harness.Held))
		if r.RTO > 0 {
			r.Findings = append(r.Findings, promiseThat("outage-within-limit", r.Phases.Outage <= r.RTO))
		}
		r.Verdict = harness.Judge(r.Findings, r.Strict)

		var text strings.Builder
		if err := r.Encode(&text); err != nil {
			return r, err
		}
		for _, name := range []string{results.Report, "evidence.json", results.Timeline} {
			writeInput(s.t, filepath.Join(r.Directory, name), text.String())
		}
		if r.Occurrence != harness.FirstTime || r.Verdict != harness.Held {
			break
		}
		o.FirstHeld(r)
	}
	return r, nil
}

func promiseThat(check string, holds bool) harness.Finding {
	f := harness.Finding{Check: check, Kind: harness.Promise, Verdict: harness.Violated, Detail: "as observed"}
	if holds {
		f.Verdict = harness.Held
	}
	return f
}

// rehearseFile imitates the rehearsal of a file, or of newest.db in a directory. A damaged file has the text "truncated".
func (s *statusApp) rehearseFile(_ context.Context, _ harness.Runtime, o rehearse.Options) (reports.Rehearsal, error) {
	file := o.Snapshot
	if isDirectory(file) {
		file = filepath.Join(file, "newest.db")
	}
	info, err := os.Stat(file)
	if err != nil {
		return reports.Rehearsal{}, err
	}
	content := fileText(s.t, file)
	r := reports.Rehearsal{
		Schema: 1, Kind: reports.RehearsalKind, ID: s.nextID(), Started: time.Now(), Members: o.Members,
		Source: reports.RehearsedSource{Location: o.Snapshot, SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(content))), Taken: new(info.ModTime())},
		Limits: o.Limits(), Phases: reports.RehearsalPhases{Recovered: 1500},
	}
	s.changeRehearsal(&r)
	r.Findings = []harness.Finding{
		promiseThat("snapshot-whole", content != "truncated"),
		promiseThat("young-enough", o.MaxAge == 0 || time.Since(info.ModTime()) <= o.MaxAge),
		promiseThat("within-rto", o.RTO == 0 || r.Phases.Recovered <= o.RTO.Milliseconds()),
	}
	r.Verdict = harness.Judge(r.Findings, false)
	return r, nil
}

// proveBackup supplies the evidence that the generated plan needs besides its drills. It removes the size, so that no sweep is needed.
func (s *statusApp) proveBackup() {
	s.t.Helper()
	s.edit("sizes: [32MiB]", "")
	s.call("rehearse", exitHeld)
}

// interrupt imitates Ctrl-C in the first drill or rehearsal of a command.
func (s *statusApp) interrupt(command string) {
	s.t.Helper()
	run, rehearsal := s.run, s.rehearse
	defer func() { s.run, s.rehearse = run, rehearsal }()
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()

	s.run = func(context.Context, harness.Runtime, harness.Scenario, drill.Options) (reports.Report, error) {
		cancel()
		return reports.Report{}, ctx.Err()
	}
	s.rehearse = func(context.Context, harness.Runtime, rehearse.Options) (reports.Rehearsal, error) {
		cancel()
		return reports.Rehearsal{}, ctx.Err()
	}
	s.same("exit code of the interrupted "+command, s.execute(ctx, strings.Fields(command)...), fmt.Sprint(exitBroke))
}

var htmlTag = lazyregexp.New(`(?s)<style.*?</style>|<[^>]*>`)

// expectRecord fails unless the record of firedrill-runs has these texts, without its markup.
func (s *statusApp) expectRecord(texts ...string) {
	s.t.Helper()
	s.call("report record firedrill-runs", exitHeld)
	expectTexts(s.t, htmlTag.ReplaceAllString(s.stdout.String(), " "), texts...)
}

// failRestore runs the drills of data-lost with a broken runbook, and returns the directory of the violated one.
func (s *statusApp) failRestore() string {
	s.t.Helper()
	writeInput(s.t, "runbooks/restore.sh", "#!/bin/bash\nssh m1 true\n")
	s.call("test data-lost", exitViolated)
	dirs, err := filepath.Glob("firedrill-runs/*-data-lost-*")
	s.must(err)
	return dirs[len(dirs)-2]
}

func (s *statusApp) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// unzipTo unpacks a released result.
func unzipTo(t testing.TB, archive, dir string) {
	t.Helper()
	stored, err := zip.OpenReader(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer stored.Close()
	if err := os.CopyFS(dir, stored); err != nil {
		t.Fatal(err)
	}
}

// zipOf packs a directory, as a CI system does for a download.
func (s *statusApp) zipOf(dir, archive string) {
	s.t.Helper()
	var packed bytes.Buffer
	w := zip.NewWriter(&packed)
	s.must(w.AddFS(os.DirFS(dir)))
	s.must(w.Close())
	writeInput(s.t, archive, packed.String())
}
