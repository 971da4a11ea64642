package main

import (
	"context"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/batch"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/reports"
)

const defaultRunsDir = results.DefaultDir

// journal returns the journal from which `firedrill check DIR` shows this command's result.
func (a *app) journal(dir string) *batch.Journal {
	return &batch.Journal{Dir: dir, Warn: a.console.WarnOnce}
}

// sweepJournal returns the journal in a sweep's parent directory. It returns nil unless that directory is firedrill-runs, to
// avoid writing into the user's own directories.
func (a *app) sweepJournal(sweepDir string) *batch.Journal {
	parent := filepath.Dir(filepath.Clean(sweepDir))
	if filepath.Base(parent) != defaultRunsDir {
		return nil
	}
	return a.journal(parent)
}

// beginStoredRehearsal records the start of a plan's rehearsal. The returned function stores its report in firedrill-runs, for
// `firedrill check`, `firedrill status` and `firedrill report record`. After an error, it records only the attempt, because the
// backups may be unreachable. After Ctrl-C, it records nothing.
func (a *app) beginStoredRehearsal(ctx context.Context, location string, inputs *reports.PlanInputs) (store func(reports.Rehearsal, error)) {
	journal := a.journal(defaultRunsDir)
	journal.Begin("rehearse")
	journal.ExpectUnlistedRun()

	attempt := reports.Rehearsal{Started: time.Now(), Source: reports.RehearsedSource{Location: location}, PlanInputs: inputs}
	warn := func(err error) {
		if err != nil {
			a.console.Say("warning: this result could not be stored in %s: %v", defaultRunsDir, err)
		}
	}

	return func(report reports.Rehearsal, broke error) {
		if broke != nil && ctx.Err() != nil {
			return
		}
		if broke != nil {
			warn(results.AddRehearsal(defaultRunsDir, "", attempt))
			return
		}
		report.Census = nil // CI jobs publish firedrill-runs, and key prefixes are the user's data
		name := time.Now().Format(batch.StampLayout) + results.RehearsalInfix + report.ID
		err := rehearse.Store(filepath.Join(defaultRunsDir, name, results.Rehearsal), report)
		if err == nil {
			err = results.AddRehearsal(defaultRunsDir, name, report)
		}
		warn(err)
		journal.End(batch.Result{Rehearsal: &report})
	}
}
