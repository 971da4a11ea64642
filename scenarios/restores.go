package scenarios

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// Restores reports whether a scenario recovers by restoring a scheduled backup, so that it can test a backup policy. It is
// false if the procedure is expected to abort.
func Restores(s harness.Scenario) bool {
	s = ByBackup(s)
	if s.Backups.Every == 0 || s.Recover == nil || promises(s, check.ProcedureRefused{}) {
		return false
	}
	steps, err := s.Recover.Steps(s.Given.Hosts())
	fetches := func(step harness.Step) bool { _, is := step.Do.(harness.FetchBackup); return is }
	replaces := func(step harness.Step) bool { return step.Replaces }
	return err == nil && slices.ContainsFunc(steps, fetches) && slices.ContainsFunc(steps, replaces)
}

// ByBackup adapts a scenario for testing a backup policy: the recovery restores a scheduled backup, even if the document
// prefers a fresh snapshot of a surviving node.
func ByBackup(s harness.Scenario) harness.Scenario {
	return s.Changed(func(of *harness.Scenario) {
		if p, ok := of.Recover.(recovery.TalosRecover); ok && !p.DBCopy {
			p.FromBackup = true
			of.Recover = p
		}
	})
}

func promises(s harness.Scenario, one harness.Check) bool {
	return slices.ContainsFunc(s.Promises, func(c harness.Check) bool { return c.Name() == one.Name() })
}
