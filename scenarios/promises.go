package scenarios

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// everyone expects the members to run on the cluster's original hosts.
var everyone = check.MembersAre{Who: harness.Everyone}

// Values for the idKept parameter of recoveryChecks.
const (
	sameClusterID = true
	newClusterID  = false
)

// recoveryChecks returns the required checks for most recoveries. data specifies which data must survive. If idKept is set, the cluster
// ID must not change.
func recoveryChecks(members check.MembersAre, idKept bool, data ...harness.Check) []harness.Check {
	return slices.Concat([]harness.Check{check.ProcedureCompleted{}}, data, []harness.Check{
		check.Linearizable{},
		check.DatasetIntact{},
		check.ReplicasAgree{},
		check.WatchersAgree{},
		members,
		check.ClusterID{Kept: idKept},
		check.NoAlarms{},
		check.AsSafeAsBefore{},
		check.EveryMemberServes{},
		check.ServiceRestored{},
		check.LeasesAgree{},
		check.RestartKeepsMembers{},
		check.SurvivesOneMemberLoss{},
		check.CredentialsRequired{}, check.BackupJobWorks{}, check.QuotaHasRoom{}, // a drill skips checks that do not apply
	})
}

// alone removes the checks that a single-member cluster cannot pass.
func alone(promises []harness.Check) []harness.Check {
	return without(promises, check.ReplicasAgree{}, check.SurvivesOneMemberLoss{})
}

// quorumKept returns the required checks for a scenario that keeps quorum: no write is lost, and no client waits longer than a
// leader election takes.
func quorumKept(members check.MembersAre) []harness.Check {
	return recoveryChecks(members, sameClusterID,
		check.NothingLost{}, check.NoOutageBeyondElection{}, check.RevisionsUnique{}, check.WatcherInformed{}, check.CachesFresh{})
}

// nothingLost returns required checks that allow an outage but no data loss.
func nothingLost() []harness.Check {
	return without(quorumKept(everyone), check.NoOutageBeyondElection{})
}

// historyHazards returns the hazards of a recovery that replaces the history without notifying clients.
func historyHazards() []harness.Check {
	return []harness.Check{check.RevisionsUnique{}, check.WatcherInformed{}, check.CachesFresh{}, check.LeaseTermsKept{}}
}

func without(checks []harness.Check, these ...harness.Check) []harness.Check {
	return slices.DeleteFunc(slices.Clone(checks), func(c harness.Check) bool {
		return slices.ContainsFunc(these, func(one harness.Check) bool { return c.Name() == one.Name() })
	})
}
