package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// NoAlarms holds when no member reports an alarm.
type NoAlarms struct{ none }

// Name returns "no-alarms".
func (NoAlarms) Name() string { return "no-alarms" }

// Claim returns the statement that is true if the check passes.
func (NoAlarms) Claim() string { return "no member reports an alarm" }

// Judge reads every member's alarms.
func (NoAlarms) Judge(ev *harness.Evidence) harness.Result {
	views, missing := finalViews(ev, ev.Hosts)
	var wrong []string
	for _, v := range views {
		for _, a := range v.Alarms {
			wrong = append(wrong, v.Host+" reports "+a+alarmOrigin(ev, a))
		}
	}
	return conclude(wrong, missing, "no alarm on %d of %d members", len(views), len(ev.Hosts))
}

// alarmOrigin says where an alarm comes from, as far as the evidence shows it. A backup holds the alarms that were active
// when it was taken, under the member IDs of that time.
func alarmOrigin(ev *harness.Evidence, alarm string) string {
	if slices.ContainsFunc(ev.Before, func(v harness.MemberView) bool { return slices.Contains(v.Alarms, alarm) }) {
		return ", which was already active before the fault"
	}

	_, id, _ := strings.Cut(alarm, " of ")
	of := func(v harness.MemberView) bool { return fmt.Sprintf("%x", v.MemberID) == id }
	was := slices.IndexFunc(ev.Before, of)
	if was < 0 || slices.ContainsFunc(ev.After, of) {
		return ""
	}
	return fmt.Sprintf(", the former member on %s: the alarm was carried over, and can only be cleared by disarming all alarms at once", ev.Before[was].Host)
}

// whyNoQuorum explains why a member has no quorum, "" if it has one.
func whyNoQuorum(ev *harness.Evidence, v harness.MemberView) string {
	var voters, answer []string
	for _, m := range v.Members {
		if m.Learner {
			continue
		}
		name := cmp.Or(m.Name, "an unstarted member")
		voters = append(voters, name)
		if slices.ContainsFunc(ev.After, func(is harness.MemberView) bool { return is.Error == "" && is.MemberID == m.ID }) {
			answer = append(answer, name)
		}
	}

	if 2*len(answer) > len(voters) {
		return ""
	}
	return fmt.Sprintf("it has no quorum: of the voting members (%s), only %s responded", strings.Join(voters, ", "), strings.Join(answer, ", "))
}

// EveryMemberServes holds when every host's member answers a linearizable read.
type EveryMemberServes struct{ none }

// Name returns "every-member-serves".
func (EveryMemberServes) Name() string { return "every-member-serves" }

// Claim returns the statement that is true if the check passes.
func (EveryMemberServes) Claim() string { return "every member serves a linearizable read" }

// Judge reads the responses. A timeout proves nothing if this machine stalled at that time.
func (EveryMemberServes) Judge(ev *harness.Evidence) harness.Result {
	if len(ev.Hosts) == 0 || len(ev.After) == 0 {
		return notSeen("no member was queried")
	}

	over, _ := ev.At(harness.TrafficEnded)
	collected, _ := ev.At(harness.Collected)
	inCollection := delayOfCluster(ev, over, collected)
	var wrong, missing []string
	for _, host := range ev.Hosts {
		switch v, ok := viewOf(ev.After, host); {
		case !ok:
			missing = append(missing, host+" was not queried")
		case v.TimedOut && inCollection.ExplainsElection(ev.ElectionTimeout):
			missing = append(missing, perhapsBecause(inCollection, host+" did not respond in time").Detail)
		case v.Error != "":
			wrong = append(wrong, fmt.Sprintf("%s does not respond: %s", host, v.Error))
		case !v.Serves:
			wrong = append(wrong, fmt.Sprintf("%s does not serve requests: %s", host, cmp.Or(whyNoQuorum(ev, v), v.ServeError)))
		}
	}

	if len(ev.Hosts) == 1 {
		return conclude(wrong, missing, "the only member serves requests")
	}
	return conclude(wrong, missing, "all %d members serve requests", len(ev.Hosts))
}
