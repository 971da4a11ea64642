package scenarios

import (
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Disasters lists the scenarios that follow no document. Any correct recovery passes their checks. They have no procedure: set
// Recover to a runbook or a team.
func Disasters() []harness.Scenario {
	return []harness.Scenario{
		quorumLost(), dataLost(), memberLost(), memberCorrupt(), certificatesExpired(), addressesChanged(), prefixDeleted(), diskFull(),
		quotaExceeded(), memberUnstartable(),
	}
}

// disaster returns a three-member disaster. sized sets the fields that depend on the cluster size and the victims.
func disaster(name string, labels []string, sized func(*harness.Scenario, int)) harness.Scenario {
	s := harness.Scenario{
		Name: name, Labels: labels, NeedsRecovery: true, Sized: sized,
		Given:   harness.ClusterSpec{Members: 3},
		Under:   harness.KubernetesTraffic,
		Backups: harness.BackupJob{Every: time.Second, Age: time.Second / 2},
		Hazards: historyHazards(),
	}
	sized(&s, s.Given.Members)
	return s
}

// sound sets the required checks of a disaster. The cluster ID may change, and spare hosts may replace lost hosts.
func sound(s *harness.Scenario, data harness.Check, lost ...string) {
	members, count := everyone, s.Given.Members
	if len(lost) > 0 {
		hosts := slices.DeleteFunc(harness.HostNames(1, count+len(lost)), func(name string) bool { return slices.Contains(lost, name) })
		members.Or = harness.Hosts(hosts...)
	}
	s.Promises = without(recoveryChecks(members, newClusterID, data), check.ClusterID{})
	adjustForSmallCluster(s, count)
	if count == 1 {
		s.Promises = alone(s.Promises)
	}
}

// quorumLost leaves one host. If the user names the victims, it can leave a larger minority, or no host. A recovery may restore
// the newest backup or rebuild from a survivor's data.
func quorumLost() harness.Scenario {
	return disaster("quorum-lost", []string{"snapshot", "survivor", "quorum-loss"}, func(s *harness.Scenario, _ int) {
		v := spareOne(s)
		s.OtherChoices = lossesOf(s.Given.Hosts(), func(lost, left int) bool { return lost >= left && left > 1 })
		s.OtherChoices = append(s.OtherChoices, lossOfAll(s.Given.Hosts()))
		survivors := hostsWithout(s.Given.Hosts(), v.Hosts)
		data := check.CutAtSnapshot{}
		switch {
		case s.Given.Members == 1:
			s.Summary = "the only host is destroyed, including its disk"
		case len(survivors) == 0:
			s.Summary = "every host is destroyed, including its disk"
		default:
			data = check.CutAtSnapshot{OrSurvivor: survivors[0], OtherSurvivors: strings.Join(survivors[1:], " ")}
			s.Summary = "every host except " + words.And(survivors) + " is destroyed, including its disk"
		}
		s.Break = []harness.Fault{fault.LoseHost{Who: harness.Hosts(v.Hosts...)}}
		s.Premises = []harness.Check{check.QuorumWasLost{}, check.HostsWereLost{Who: harness.Hosts(v.Hosts...)}, check.WritesWereAcknowledged{}}
		sound(s, data, v.Hosts...)
	})
}

// dataLost destroys etcd's data on every host. The hosts and the backups remain.
func dataLost() harness.Scenario {
	return disaster("data-lost", []string{"snapshot", "quorum-loss"}, func(s *harness.Scenario, _ int) {
		strikeAll(s)
		s.Summary = "etcd's data is destroyed on every host"
		s.Break = []harness.Fault{fault.RuinData{Who: harness.Everyone}}
		s.Premises = []harness.Check{check.QuorumWasLost{}, check.EtcdDied{Who: harness.Everyone}, check.WritesWereAcknowledged{}}
		sound(s, check.CutAtSnapshot{})
	})
}

// memberLost destroys one host, or a larger minority if the user names the victims. Quorum is intact, so a recovery must not lose
// writes.
func memberLost() harness.Scenario {
	return disaster("member-lost", []string{"member"}, func(s *harness.Scenario, _ int) {
		s.Summary = strikeOne(s, "is lost") + " and its disk are destroyed; the other members keep serving"
		s.OtherChoices = lossesOf(s.Given.Hosts(), func(lost, left int) bool { return lost > 1 && lost < left })
		victims := s.Victims.Hosts
		if len(victims) > 1 {
			s.Summary = words.And(victims) + " are destroyed, including their disks; the other members keep serving"
		}
		s.Break = []harness.Fault{fault.LoseHost{Who: harness.Hosts(victims...)}}
		s.Premises = []harness.Check{check.HostsWereLost{Who: harness.Hosts(victims...)}, check.WritesWereAcknowledged{}}
		sound(s, check.NothingLost{}, victims...)
	})
}

// memberCorrupt makes one member serve a corrupt value, even after a restart. Its hash differs until its data is replaced.
func memberCorrupt() harness.Scenario {
	return disaster("member-corrupt", []string{"member", "disk"}, func(s *harness.Scenario, _ int) {
		victim := strikeOne(s, "is corrupt")
		s.Summary = "a bit flips in the database of " + victim + ", which keeps serving"
		s.Break = []harness.Fault{fault.FlipBitInDatabase{Who: harness.Hosts(victim)}}
		s.Premises = []harness.Check{check.WritesWereAcknowledged{}}
		sound(s, check.NothingLost{})
	})
}
