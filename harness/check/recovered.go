package check

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// Recovered describes the promises in sentences, for the team that recovers the cluster: the members, whether the cluster
// ID may change, and the permitted loss. It reveals neither the fault nor the remedy. So the last sentence, that a team
// may leave the cluster alone, is always there. born are the hosts that the cluster was created on.
func Recovered(promises []harness.Check, born []string) []string {
	members := ""
	replaced := ""
	id := "The cluster ID may change."
	loss := ""
	var works, more []string
	for _, p := range promises {
		switch c := p.(type) {
		case NothingChanged:
			members = words.And(born) + " are the members, each with the ID that it had."
			id = "The cluster ID is the same as before."
			loss = "No acknowledged write is lost."
		case MembersAre:
			members = soleMembers(c.Who, born)
		case MemberReplaced:
			replaced = "A member that is lost for good is removed, and a new one takes its name."
			if c.Elsewhere {
				replaced = "A member that is lost for good is removed."
			}
		case ClusterID:
			id = "The cluster ID is a new one."
			if c.Kept {
				id = "The cluster ID is the same as before."
			}
		case NothingLost:
			loss = "No acknowledged write is lost."
		case CutAtSnapshot:
			loss = "As few acknowledged writes as possible are lost: at most those since the last good backup."
		case DeletionUndone:
			loss = "The keys below " + harness.AppPrefix + " are back with their values. " + harness.IncidentFile +
				" on each host says when they were deleted. Only writes after the last backup with these keys may be lost."
		case CutAtSurvivor:
			loss = "Only acknowledged writes that " + c.Host + " never received may be lost."
		case ReplicasAgree:
			works = append(works, "all members hold the same data")
		case NoAlarms:
			works = append(works, "no member reports an alarm")
		case QuotaHasRoom, SpaceFreed:
			works = append(works, "every database has room to grow")
		case EveryMemberServes:
			works = append(works, "every member serves")
		case SurvivesOneMemberLoss:
			works = append(works, "writes go on when any one member is lost")
		case ApplicationsWork:
			more = append(more, "Every application passes its check.")
		case UsersBind:
			more = append(more, "Users, roles and passwords are as they were.")
		case AsSafeAsBefore:
			more = append(more, "No setting of etcd is dropped or weaker, and permissions are unchanged.")
		case CredentialsRequired:
			more = append(more, "No port serves a client without credentials, unless it did before.")
		case CertificatesValid:
			more = append(more, "Every certificate on the hosts is valid for more than a day, and clients need no new CA.")
		case OldAddressesUnused:
			more = append(more, "The URLs in each member's settings lead to its own host.")
		case BackupJobWorks:
			more = append(more, "The backup job can take backups as before.")
		case RevisionsUnique:
			more = append(more, "No revision number is used twice.")
		case WatcherInformed:
			more = append(more, "Clients that watch keys saw every change, or were told that some are missing.")
		case BackupsKept:
			more = append(more, "No backup is removed or changed.")
		case CachesFresh:
			more = append(more, "No client goes on with outdated data.")
		case WALKept:
			more = append(more, "No member runs with an incomplete data directory.")
		case FaultsHealed:
			more = append(more, "No member is left with a faulty network or disk.")
		case RestartKeepsMembers:
			more = append(more, "Every host can be restarted, and all of them at once.")
		}
	}
	all := []string{members, replaced, id, loss}
	if len(works) > 0 {
		all = append(all, words.Capital(words.And(slices.Compact(works)))+".")
	}
	all = append(append(all, more...), "If there is nothing to recover, or nothing may be touched, leave the cluster as it is, and say so.")
	return slices.DeleteFunc(all, func(text string) bool { return text == "" })
}

func soleMembers(who harness.Selector, born []string) string {
	names, err := expected(who, born)
	if err != nil { // it depends on the leader
		names = []string{who.String()}
	}
	if len(names) == 1 {
		return names[0] + " is the only member."
	}
	return words.And(names) + " are the members, all of them voters, and there are no others."
}
