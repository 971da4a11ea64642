package document

import (
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/identity"
	"github.com/etcd-firedrill/firedrill/reports/internal/limits"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// Settles reports whether d repeats an earlier run, and passed every check that the earlier run did not pass. A missed limit stays
// open if d relaxed it. The caller ensures that d is the later of the two.
func (d Document) Settles(earlier Document) bool {
	before := earlier.outcome()
	after := d.outcome()
	if before.started.IsZero() || after.verdict != harness.Held || !d.repeats(earlier) {
		return false
	}
	for _, f := range before.findings {
		holds := func(l harness.Finding) bool {
			return l.Check == f.Check && l.Verdict == harness.Held && !d.relaxes(earlier, f)
		}
		decides := f.Kind == harness.Premise || f.CountsAsPromise(before.isStrict)
		if f.Verdict != harness.Held && decides && !slices.ContainsFunc(after.findings, holds) {
			return false
		}
	}
	return true
}

// outcome has the fields that all kinds of results share.
type outcome struct {
	started  time.Time
	verdict  harness.Verdict
	findings []harness.Finding
	isStrict bool
}

func (d Document) outcome() outcome {
	switch {
	case d.Rehearsal != nil:
		return outcome{started: d.Rehearsal.Started, verdict: d.Rehearsal.Verdict, findings: d.Rehearsal.Findings}
	case d.Sweep != nil:
		findings := lists.Map(d.Sweep.Targets, func(t policy.Verdict) harness.Finding {
			return harness.Finding{Check: t.Target, Kind: harness.Promise, Verdict: t.Verdict}
		})
		return outcome{started: d.Sweep.Started, verdict: d.Sweep.Verdict(), findings: findings}
	}
	return outcome{started: d.Drill.Started, verdict: d.Drill.Verdict, findings: d.Drill.Findings, isStrict: d.Drill.Strict}
}

func (d Document) repeats(earlier Document) bool {
	switch {
	case d.Rehearsal != nil && earlier.Rehearsal != nil:
		return hasSameBackups(*earlier.Rehearsal, *d.Rehearsal) && hasSameConditions(*earlier.Rehearsal, *d.Rehearsal)
	case d.Sweep != nil && earlier.Sweep != nil:
		return sweepScope(*d.Sweep) == sweepScope(*earlier.Sweep)
	case d.Drill != nil && earlier.Drill != nil:
		return d.Drill.Scenario == earlier.Drill.Scenario && identity.Of(*d.Drill).Repeats(identity.Of(*earlier.Drill))
	}
	return false
}

// relaxes reports whether d made it easier to pass a check that did not pass in an earlier run of the same kind.
func (d Document) relaxes(earlier Document, failed harness.Finding) bool {
	switch {
	case d.Rehearsal != nil:
		return limits.RelaxesRehearsal(*earlier.Rehearsal, *d.Rehearsal, failed)
	case d.Sweep != nil:
		return limits.RelaxesSweep(*earlier.Sweep, *d.Sweep, failed)
	}
	return limits.RelaxesDrill(*earlier.Drill, *d.Drill, failed)
}

// sweepScope returns the settings that a repeat of the sweep must match. It omits the size of a user's snapshot, which changes
// with each nightly backup.
func sweepScope(r policy.Result) string {
	data := fmt.Sprint(r.Sweep.Sizes, r.Sweep.ValueSizes)
	if r.OwnData != nil {
		data = "user-supplied snapshot"
	}
	runbook := r.Sweep.Runbook
	return fmt.Sprintln(data, r.Sweep.Members, r.Etcd, path.Clean(runbook.Cluster), path.Clean(runbook.File), runbook.Disaster,
		runbook.Section, runbook.Victim, runbook.Kubernetes, r.Policy.Name, r.Sweep.Recoveries())
}

func hasSameBackups(a, b reports.Rehearsal) bool {
	if path.Clean(a.Source.Location) == path.Clean(b.Source.Location) {
		return true
	}
	return a.PlanInputs != nil && b.PlanInputs != nil && a.PlanInputs.Subject == b.PlanInputs.Subject && a.PlanInputs.Directory == b.PlanInputs.Directory
}

// hasSameConditions reports whether a later rehearsal had the same etcd, and at least as many members. A rehearsal that failed
// before its hosts started has no version.
func hasSameConditions(earlier, later reports.Rehearsal) bool {
	sameEtcd := earlier.EtcdVersion == "" || earlier.EtcdVersion == later.EtcdVersion
	needsOtherEtcd := slices.ContainsFunc(earlier.Findings, func(f harness.Finding) bool {
		return f.Check == "format-known" && f.Verdict != harness.Held
	})
	return (sameEtcd || needsOtherEtcd) && later.Members >= earlier.Members
}
