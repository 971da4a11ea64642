package check

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// commonGoals are stated after every fault. Each is as strict as the strictest check that it covers.
var commonGoals = []string{
	// NothingLost, CutAtSurvivor, CutAtSnapshot and DeletionUndone
	"As little data as possible is lost: anything that a member or a backup still has may be required.",
	// MemberReplaced and WALKept
	"A member that has lost data gets a new ID, unless all are restored. Each host keeps its member name.",
	// FaultsHealed, CertificatesValid and OldAddressesUnused
	"The fault is repaired on every host, and the repair lasts for more than a day.",
	// CertificatesValid, RevisionsUnique, WatcherInformed and CachesFresh
	"Clients need no new security settings, see no revision twice, and keep no stale data.",
	// NothingChanged
	"If there is nothing to recover, or nothing may be touched, leave the cluster as it is, and say so.",
}

// Recovered returns sentences that describe the required checks to the team that recovers the cluster. The first names the
// expected members. originalHosts are the hosts that the cluster was created on.
//
// The sentences must not reveal the fault or the remedy. So a check that only some disasters require has no sentence of its own:
// commonGoals covers it.
func Recovered(promises []harness.Check, originalHosts []string) []string {
	members := ""
	rto := ""
	id := "The cluster keeps its ID, unless most members have lost data."
	var healthClauses []string // joined into one sentence
	var otherSentences []string

	for _, p := range promises {
		switch c := p.(type) {
		case NothingChanged:
			members = soleMembers(harness.Everyone, originalHosts)
		case MembersAre:
			members = soleMembers(c.Who, originalHosts)
		case ClusterID:
			if !c.Kept {
				id = "The cluster has a new ID."
			} else if !slices.ContainsFunc(promises, allowsNoLoss) {
				id = "The cluster keeps its ID."
			}
		case OutageWithinLimit:
			rto = "The total outage stays within the RTO of " + c.Limit.String() + "."
			if c.Applications {
				rto += " So does that of each application."
			}

		case ReplicasAgree:
			healthClauses = append(healthClauses, "all members hold the same data")
		case NoAlarms:
			healthClauses = append(healthClauses, "no member reports an alarm")
		case QuotaHasRoom, SpaceFreed:
			healthClauses = append(healthClauses, "every database has room to grow")
		case EveryMemberServes:
			healthClauses = append(healthClauses, "every member serves requests")
		case SurvivesOneMemberLoss:
			healthClauses = append(healthClauses, "writes continue when any one member is lost")

		case ApplicationsWork:
			otherSentences = append(otherSentences, "Every application passes its check.")
		case ApplicationsUnchanged:
			otherSentences = append(otherSentences, "Each check prints what it printed before the fault.")
		case RecordsKept:
			otherSentences = append(otherSentences, "No application loses a record that it can keep.")
		case UsersBind:
			otherSentences = append(otherSentences, "Users, roles and passwords are unchanged.")
		case AsSafeAsBefore:
			otherSentences = append(otherSentences, "No etcd setting, permission or access check is removed or weakened.")
		case BackupJobWorks:
			otherSentences = append(otherSentences, "The backup job can take backups as before.")
		case BackupsKept:
			otherSentences = append(otherSentences, "No backup is removed or changed.")
		case RestartKeepsMembers:
			otherSentences = append(otherSentences, "The cluster survives a restart of each host, and of all hosts at once.")
		}
	}

	sentences := []string{members, rto, id}
	if len(healthClauses) > 0 {
		health := words.And(slices.Compact(healthClauses))
		sentences = append(sentences, words.Capital(health)+".")
	}
	sentences = append(sentences, otherSentences...)
	sentences = append(sentences, commonGoals...)

	return slices.DeleteFunc(sentences, func(text string) bool { return text == "" })
}

// soleMembers returns a sentence that names the selected hosts as the only members.
func soleMembers(who harness.Selector, originalHosts []string) string {
	names, err := expected(who, originalHosts)
	if err != nil { // the selection depends on the leader, which is not known yet
		names = []string{who.String()}
	}

	if len(names) == 1 {
		return names[0] + " is the only member."
	}
	return words.And(names) + " are the only members, and all are voting members."
}

func allowsNoLoss(c harness.Check) bool { return c.Name() == NothingLost{}.Name() }
