package recovery

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// MemberReplace replaces a lost member while the others keep quorum. It makes one membership change at a time, as etcd's runtime
// reconfiguration guide requires. The lost member is removed first, so that quorum survives even if the new member never starts.
type MemberReplace struct {
	Lost string // host
	// NewName gives the new host the next unused name, so that the lost host can return. Otherwise the old name is reused.
	NewName bool
	// AsVoter adds the new member as a voter at once, as etcd 3.3 and before had
	// to. Otherwise it is added as a learner and promoted when it has caught up.
	AsVoter bool
	// From cites the document that calls for the replacement. Steps taken from etcd's guide cite that guide.
	From harness.Source
}

const etcdReconfiguration = "etcd operations guide: runtime reconfiguration"

func reconfiguration(section string) harness.Source {
	return harness.Source{Document: etcdReconfiguration, Section: section}
}

// Steps needs a quorum without the lost member: three hosts at least.
func (p MemberReplace) Steps(hosts []string) ([]harness.Step, error) {
	if !slices.Contains(hosts, p.Lost) {
		return nil, fmt.Errorf("the lost host %s is not one of the hosts %v", p.Lost, hosts)
	}
	if len(hosts) < 3 {
		return nil, fmt.Errorf("cannot replace a member: losing one of %d members leaves no quorum", len(hosts))
	}
	others := without(hosts, p.Lost)
	heir, members := p.Lost, hosts
	if p.NewName {
		heir = harness.HostName(len(hosts) + 1)
		members = append(slices.Clone(others), heir)
	}
	on := harness.Hosts(others[0])
	tool := "{{etcdctl " + quoted(others) + "}} "
	old := "ID of the lost " + p.Lost
	young := "ID of the new " + heir
	steps := []harness.Step{
		{Name: "check that the other members are healthy", From: reconfiguration("replace a failed machine"), On: on, Precondition: true,
			Do:  harness.Script(tool + "endpoint health"),
			Why: "without a quorum, members cannot be removed or added, and a restore is required"},
		{Name: "find the member on " + p.Lost, From: reconfiguration("remove a member"), On: on,
			Do:     harness.Script(tool + "member list"),
			Learns: []harness.Fact{{Name: old, Pattern: `(?m)^([0-9a-f]+), \w+, ` + p.Lost + `, `}}},
		{Name: "remove the lost member", From: reconfiguration("remove a member"), On: on, Await: true,
			Do: harness.Script(tool + `member remove {{known "` + old + `"}}`)},
		p.order(heir),
		{Name: "add the new member", From: reconfiguration("add a new member"), On: on, Await: true,
			Do:     harness.Script(tool + "member add " + heir + p.learner() + ` --peer-urls={{peer "` + heir + `"}}`),
			Learns: []harness.Fact{{Name: young, Pattern: `Member +([0-9a-f]+) added`}},
			Why:    "retried, because etcd rejects the change until all members have been connected for 5 s"},
		{Name: "start etcd on " + heir, From: reconfiguration("add a new member"), On: harness.Hosts(heir),
			Do: startWith(heir, "initial-cluster="+clusterOf(members), "initial-cluster-state=existing")},
	}
	if !p.AsVoter {
		steps = append(steps, promote(heir, young, tool, on))
	}
	return append(steps,
		harness.Step{Name: "wait until every member is healthy", From: reconfiguration("replace a failed machine"), On: on, Await: true,
			Do: healthy(members...)},
		harness.Step{Name: "point clients at all members", Do: harness.Announce{Hosts: members}, Why: p.announceReason()},
	), nil
}

func (p MemberReplace) order(heir string) harness.Step {
	s := harness.Step{Name: "order a new host", From: p.From, Do: harness.NewHosts{Names: []string{heir}},
		Why: "host " + p.Lost + " and its disk were destroyed; the new host reuses its name"}
	if p.NewName {
		s.Why = p.Lost + " and its disk are abandoned; a new host with a different name replaces it"
	}
	return s
}

// announceReason returns the reason for updating the clients' endpoints.
func (p MemberReplace) announceReason() string {
	if p.NewName {
		return "the new member has a different address, and " + p.Lost + " must not receive requests if it returns"
	}
	return "the new member uses the old address, so clients reconnect"
}

func (p MemberReplace) learner() string {
	if p.AsVoter {
		return ""
	}
	return " --learner"
}

// promote makes a learner a voter. etcd refuses until the learner has nearly
// all of the leader's log.
func promote(host, id, tool string, on harness.Selector) harness.Step {
	return harness.Step{
		Name: "promote the learner on " + host, From: reconfiguration("promote a learner member"), On: on, Await: true,
		Do:  harness.Script(tool + `member promote {{known "` + id + `"}}`),
		Why: "retried, because etcd rejects the promotion until the learner has caught up with the leader",
	}
}
