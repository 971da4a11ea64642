package drill

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// omissionReasons has the outcomes that remove checks from a drill that may still pass.
var omissionReasons = map[outcome]string{
	stoppedItself:   "the recovery stopped",
	noMemberToSpare: "fewer than three members are left",
	repairRefused:   "etcd refused the repair",
	backupJobNotRun: "the backup job did not run in the disaster",
	startedByHand:   "nothing starts etcd at boot",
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
		text := fmt.Sprintf("no check of %s (%s)", words.And(names[reason]), reason)
		if reason == omissionReasons[stoppedItself] { // these are most of a drill's checks
			text = fmt.Sprintf("no check of a recovered cluster (%s, which omits %s)", reason, words.Count(len(names[reason]), "check"))
		}
		assumptions = append(assumptions, text)
	}
	return assumptions
}
