package cli

import (
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/reports"
)

const defaultRunsDir = results.DefaultDir

// journal returns the journal from which `firedrill check DIR` shows this command's result.
func (a *app) journal(dir string) *batch.Journal {
	return &batch.Journal{Dir: dir, Warn: a.console.WarnOnce, Now: a.today}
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
// `firedrill check`, `firedrill status` and `firedrill report record`.
func (a *app) beginStoredRehearsal() (store func(reports.Rehearsal)) {
	journal := a.journal(defaultRunsDir)
	journal.Begin("rehearse")
	journal.ExpectUnlistedRun()

	return func(report reports.Rehearsal) {
		name := time.Now().Format(batch.StampLayout) + results.RehearsalInfix + report.ID
		err := rehearse.Store(filepath.Join(defaultRunsDir, name, results.Rehearsal), report)
		if err == nil {
			a.attempts.End()
			err = results.AddRehearsal(defaultRunsDir, name, report)
		}
		if err != nil {
			a.console.Say("warning: this result could not be stored in %s: %v", defaultRunsDir, err)
		}
		journal.End(batch.Result{Rehearsal: &report})
	}
}
