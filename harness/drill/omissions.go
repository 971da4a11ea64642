package drill

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// omissionReasons has the outcomes that remove checks from a drill that may still pass. A safe stop is not among them,
// because it leaves no recovered cluster to which its removed checks could apply.
var omissionReasons = map[outcome]string{
	noMemberToSpare: "fewer than three members are left",
	repairRefused:   "etcd refused the repair",
	backupJobNotRun: "the backup job did not run in the disaster",
	startedByHand:   "nothing starts etcd at boot",
}

// omitted returns the checks that could apply, but do not run.
func (c checks) omitted() []reports.LeftOutCheck {
	return slices.DeleteFunc(slices.Clone(c.leftOut), func(left reports.LeftOutCheck) bool {
		return slices.ContainsFunc(c.cannotApply, func(one harness.Check) bool { return one.Name() == left.Name })
	})
}

// describeOmissions returns one assumption for each reason to leave out checks. It covers each check once, and none that ran.
func describeOmissions(leftOut []reports.LeftOutCheck, ran []harness.StoredCheck) (assumptions []string) {
	covered := map[string]bool{}
	for _, c := range ran {
		covered[c.Name] = true
	}

	var reasons []string
	names := map[string][]string{}
	for _, c := range leftOut {
		if covered[c.Name] {
			continue
		}
		covered[c.Name] = true
		if names[c.Reason] == nil {
			reasons = append(reasons, c.Reason)
		}
		names[c.Reason] = append(names[c.Reason], c.Name)
	}

	for _, reason := range reasons {
		assumptions = append(assumptions, fmt.Sprintf("no check of %s (%s)", words.And(names[reason]), reason))
	}
	return assumptions
}
