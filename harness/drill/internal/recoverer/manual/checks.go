package manual

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// AddChecks adds to a scenario what is judged of a manual recovery. Such a recovery can reach the backups,
// write manifests of its own, stop components and leave programs running, and it gives reasons in its own words.
func AddChecks(of *harness.Scenario) {
	of.Promises = slices.DeleteFunc(slices.Clone(of.Promises), func(c harness.Check) bool { return c == check.ComponentsRunning{} })
	for i, c := range of.Promises {
		if refused, is := c.(check.ProcedureRefused); is {
			refused.Because = ""
			of.Promises[i] = refused
		}
	}
	of.Promises = append(of.Promises, check.ManifestsSound{}, check.NothingLeftRunning{}, check.ComponentsRunning{})
	of.Hazards = append(slices.Clone(of.Hazards), check.EndpointsComplete{})
	judged := slices.ContainsFunc(of.Promises, func(c harness.Check) bool { return c.Name() == check.BackupsKept{}.Name() })
	if of.Backups.Every > 0 && !judged {
		of.Promises = append(of.Promises, check.BackupsKept{})
	}
}
