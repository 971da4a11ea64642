package check

import (
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// judgeAfterStop is Judge for a recovery that stopped at a complication. It compares the users and roles, and the settings of the
// members that respond. It ignores supervision, firewalls and files, because a disabled unit or a fence may be the safe way to stop.
func (c AsSafeAsBefore) judgeAfterStop(ev *harness.Evidence) harness.Result {
	if _, collected := ev.At(harness.Collected); !collected {
		return notSeen("the members were not queried after the recovery stopped")
	}

	all := ev.Settings
	left := harness.SettingsRecord{
		Before:    harness.Settings{Members: all.Before.Members, Auth: all.Before.Auth},
		After:     harness.Settings{Members: map[string][]string{}, Auth: all.After.Auth},
		Restarted: harness.Settings{Members: all.Restarted.Members},
	}
	var responding, forced, missing []string
	for _, v := range ev.After {
		if v.Error != "" {
			continue
		}
		responding = append(responding, v.Host)
		running, known := all.After.Members[v.Host]
		atBoot, rebooted := all.Restarted.Members[v.Host]
		switch {
		case !known:
			missing = append(missing, "the settings of etcd on "+v.Host+" are unknown")
			continue
		case isForced(atBoot):
			forced = append(forced, "force-new-cluster is still set on "+v.Host+", so each restart removes all other members")
		case isForced(running) && !rebooted:
			missing = append(missing, "etcd on "+v.Host+" runs with force-new-cluster, and its settings after a reboot are unknown")
		}
		left.After.Members[v.Host] = running
	}
	if len(responding) == 0 {
		return held("no member responds since the recovery stopped")
	}

	serves := func(v harness.MemberView) bool { return v.Serves }
	switch {
	case all.After.Auth != nil:
	case slices.ContainsFunc(ev.After, serves):
		missing = append(missing, "users and roles could not be read")
	case slices.Contains(all.Before.Auth, "auth=true") && !clientPortAnswered(ev):
		missing = append(missing, "the cluster has no quorum, so it is unknown whether authentication is still enabled")
	}
	wrong := slices.Concat(forced, describeHarm(settings.Harmful(settings.Compare(left, c.Expected))))
	return conclude(wrong, missing, "the recovery stopped, and etcd on %s is as protected as before", words.And(responding))
}

// clientPortAnswered reports whether a client port was tested without credentials after the recovery. CredentialsRequired evaluates
// the answer.
func clientPortAnswered(ev *harness.Evidence) bool {
	return slices.ContainsFunc(ev.PortsAfter, func(p harness.PortTry) bool { return !p.Peer && p.Error == "" })
}

// isForced reports whether a member's settings have force-new-cluster.
func isForced(member []string) bool {
	return slices.ContainsFunc(member, func(setting string) bool {
		value, found := strings.CutPrefix(setting, "force-new-cluster=")
		on, _ := strconv.ParseBool(value) // etcd does not start with another value
		return found && on
	})
}
