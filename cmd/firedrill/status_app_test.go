package main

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

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/batch"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/reports"
)

// statusApp is an app in a directory of init, whose drills and rehearsals are imitated and stored. The evidence of such a drill is
// a second copy of its report.
type statusApp struct {
	*planApp
	now    time.Time
	change func(*reports.Report) // applies to each new drill
}

const restoreScript = "#!/bin/bash\n. ./lib.sh\nssh m1 chown etcd /var/lib/etcd\n"

func newStatusApp(t *testing.T) *statusApp {
	s := &statusApp{planApp: newPlanApp(t), now: time.Now().Add(-50 * time.Hour), change: func(*reports.Report) {}}
	writeInput(t, "runbooks/restore.sh", restoreScript)
	writeInput(t, "runbooks/lib.sh", "true\n")
	s.validate = func(harness.Scenario, drill.Options) error { return nil }
	s.run = s.storeDrills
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
		r.Directory = filepath.Join(o.Out, s.now.Format(batch.StampLayout)+"-"+sc.Name+"-"+r.Drill)
		r.Verdict = harness.Held
		if sc.Name == "data-lost" && o.Complication == "" && !strings.Contains(fileText(s.t, o.RunbookName), "chown") {
			r.Verdict = harness.Violated
		}
		if o.Twice {
			r.Occurrence = cmp.Or(r.Occurrence, harness.FirstTime)
		}
		s.change(&r)
		r.Findings = []harness.Finding{{Check: "members-serve", Kind: harness.Promise, Verdict: r.Verdict, Detail: "as observed"}}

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

// rehearseFile imitates a rehearsal that checks only the age of its file.
func (s *statusApp) rehearseFile(_ context.Context, _ harness.Runtime, o rehearse.Options) (reports.Rehearsal, error) {
	info, err := os.Stat(o.Snapshot)
	if err != nil {
		return reports.Rehearsal{}, err
	}
	verdict := harness.Held
	if time.Since(info.ModTime()) > o.MaxAge {
		verdict = harness.Violated
	}
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte(fileText(s.t, o.Snapshot))))
	return reports.Rehearsal{
		Schema: 1, Kind: reports.RehearsalKind, ID: s.nextID(), Started: time.Now(), Verdict: verdict,
		Source: reports.RehearsedSource{Location: o.Snapshot, SHA256: sum, Taken: new(info.ModTime())},
		Limits: &reports.RehearsalLimits{MaxAge: o.MaxAge.Milliseconds()}, Phases: reports.RehearsalPhases{Recovered: 1500},
		Findings: []harness.Finding{{Check: "young-enough", Kind: harness.Promise, Verdict: verdict}},
	}, nil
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
	s.call("test data-lost --within 1m", exitViolated)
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
