package check

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// Recovered returns sentences that describe the required checks to the team that recovers the cluster: the expected members,
// whether the cluster ID may change, and the permitted data loss. originalHosts are the hosts that the cluster was created on.
//
// The sentences must not reveal the fault or the remedy, so the last one always says that the team may leave the cluster unchanged.
func Recovered(promises []harness.Check, originalHosts []string) []string {
	members := ""
	replaced := ""
	id := "The cluster ID may change."
	loss := ""
	var healthClauses []string // joined into one sentence
	var otherSentences []string

	for _, p := range promises {
		switch c := p.(type) {
		case NothingChanged:
			members = words.And(originalHosts) + " are the members, each with its original ID."
			id = "The cluster ID is the same as before."
			loss = "No acknowledged write is lost."
		case MembersAre:
			members = soleMembers(c.Who, originalHosts)
		case MemberReplaced:
			replaced = "Any permanently lost member is replaced by a new member with the same name."
			if c.Elsewhere {
				replaced = "Any permanently lost member is removed."
			}
			if c.UnlessRestored {
				replaced = "No member that has lost data keeps its ID, unless the whole cluster is restored."
			}
		case ClusterID:
			id = "The cluster has a new ID."
			if c.Kept {
				id = "The cluster ID is the same as before."
			}

		case NothingLost:
			loss = "No acknowledged write is lost."
		case CutAtSnapshot:
			loss = "As few acknowledged writes as possible are lost: at most those since the last good backup."
		case DeletionUndone:
			loss = "The keys under " + harness.AppPrefix + " are back with their values. " + harness.IncidentFile +
				" on each host says when they were deleted. Only writes after the last backup with these keys may be lost."
		case CutAtSurvivor:
			loss = "Only acknowledged writes that " + c.Host + " never received may be lost."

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
		case UsersBind:
			otherSentences = append(otherSentences, "Users, roles and passwords are unchanged.")
		case AsSafeAsBefore:
			otherSentences = append(otherSentences, "No etcd setting is removed or weakened, and permissions are unchanged.")
		case CredentialsRequired:
			otherSentences = append(otherSentences, "No port serves a client without credentials, unless it did before.")
		case CertificatesValid:
			otherSentences = append(otherSentences, "Every certificate on the hosts is valid for more than a day, and clients need no new CA.")
		case OldAddressesUnused:
			otherSentences = append(otherSentences, "The URLs in each member's settings point to its own host.")
		case BackupJobWorks:
			otherSentences = append(otherSentences, "The backup job can take backups as before.")
		case RevisionsUnique:
			otherSentences = append(otherSentences, "No revision number is used twice.")
		case WatcherInformed:
			otherSentences = append(otherSentences, "Clients that watch keys saw every change, or were told that some are missing.")
		case BackupsKept:
			otherSentences = append(otherSentences, "No backup is removed or changed.")
		case CachesFresh:
			otherSentences = append(otherSentences, "No client keeps using stale data.")
		case WALKept:
			otherSentences = append(otherSentences, "No member runs with an incomplete data directory.")
		case FaultsHealed:
			otherSentences = append(otherSentences, "No member is left with a faulty network or disk.")
		case RestartKeepsMembers:
			otherSentences = append(otherSentences, "The cluster survives a restart of each host, and of all hosts at once.")
		}
	}

	sentences := []string{members, replaced, id, loss}
	if len(healthClauses) > 0 {
		health := words.And(slices.Compact(healthClauses))
		sentences = append(sentences, words.Capital(health)+".")
	}
	sentences = append(sentences, otherSentences...)
	sentences = append(sentences, "If there is nothing to recover, or nothing may be touched, leave the cluster as it is, and say so.")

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
