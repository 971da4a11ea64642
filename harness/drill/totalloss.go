package drill

import (
	"errors"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// allVictims stands for every host in Options.Victims.
const allVictims = "all"

// withAllVictims returns the scenario with every host as a victim. names has allVictims.
func withAllVictims(s harness.Scenario, names []string) (harness.Scenario, error) {
	if len(names) > 1 {
		return s, hint.Add(fmt.Errorf("--victim %s cannot be combined with host names", allVictims), "pass one or the other")
	}
	for _, v := range slices.Concat(s.OtherChoices, s.Choices) {
		if len(v.Hosts) == s.Given.Members {
			return s.WithVictims(v), nil
		}
	}
	return s, hint.Add(errors.New("the disaster cannot affect all hosts together"), "to destroy every host, choose quorum-lost")
}

// isTotalLoss reports whether the user has chosen to destroy every host. The default victim of a single member has no subject, and
// does not count: that is the ordinary loss of one machine.
func isTotalLoss(s harness.Scenario) bool {
	return LosesHosts(s) && len(s.Victims.Hosts) == s.Given.Members && s.Victims.Subject != ""
}

// checkTotalLoss refuses to destroy every host without the user's backup job, because the drill would have to supply the backup.
func (p *plan) checkTotalLoss() error {
	if !isTotalLoss(p.scenario) || (p.layout != nil && p.layout.Job != nil) {
		return nil
	}
	err := errors.New("nothing would survive the loss of every host, because the cluster has no backup job")
	return hint.ForOptions(hint.Add(err, "pass --cluster with a directory whose cluster.yaml has a backup-job"), "victim")
}

// requestedReplacement returns the replacement that overrides cluster.yaml, or "". After the loss of every host the default is
// an empty machine, because all other kinds come with the lost settings and certificates.
func requestedReplacement(s harness.Scenario, o Options) harness.Replacement {
	if o.Replacement == "" && isTotalLoss(s) {
		return harness.ReplacementEmpty
	}
	return o.Replacement
}
