package schedule

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/faultkind"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Model is the immutable state of a cluster between two events. It allows only events that etcd is guaranteed to survive: any
// number of members may be temporarily unavailable, but only one at a time may lose its data or be replaced (etcd's operations
// guide, "Failure modes" and "Runtime reconfiguration").
type Model struct {
	hosts    []string
	members  map[string]member
	previous harness.ScheduleEvent
}

// member is the state of one host's member. The zero Kind stands for no fault.
type member struct {
	impairment faultkind.Kind // the fault that makes the member slow or unreachable
	outage     faultkind.Kind // the fault that keeps the member down
	learner    bool
	upgraded   bool
}

func (m member) destroyed() bool { return m.outage.Repair == faultkind.Replace }

// fault returns the name of the fault that keeps a member from taking part, "" if it does take part.
func (m member) fault() string {
	if m.outage.Name == "" && m.impairment.Effect == faultkind.Unreachable {
		return m.impairment.Name
	}
	return m.outage.Name
}

// NewModel returns a healthy cluster.
func NewModel(members int) Model {
	return Model{hosts: harness.HostNames(1, members), members: map[string]member{}}
}

// Fault returns the fault of an event; ok is false if it is an operation or a repair.
func (m Model) Fault(e harness.ScheduleEvent) (k faultkind.Kind, ok bool) {
	if _, ok := faultNamed(e.Kind); !ok {
		return k, false
	}
	return faultkind.Find(faultkind.On(e.Host, m.hosts), e.Kind)
}

// Faults returns the faults that are in force on a host, in the order in which they are repaired.
func (m Model) Faults(host string) []faultkind.Kind {
	both := []faultkind.Kind{m.members[host].impairment, m.members[host].outage}
	return slices.DeleteFunc(both, func(k faultkind.Kind) bool { return k.Name == "" })
}

// JoinsUpgraded reports whether a host's replacement member must run the newer etcd. Once the last member with the old version
// is removed, the cluster raises its version and rejects the old etcd (EtcdServer.monitorClusterVersions).
func (m Model) JoinsUpgraded(host string) bool {
	old := m.where(func(is member) bool { return !is.upgraded })
	return !slices.Contains(old, host) || len(old) == 1
}

// WipesServingMember reports whether an event deletes the data of a member that is expected to be serving until then.
func (m Model) WipesServingMember(e harness.ScheduleEvent) bool {
	k, _ := faultNamed(e.Kind)
	wipes := k.Repair == faultkind.Replace || e.Kind == ReplaceMember || e.Kind == ReplaceWithLearner
	return wipes && m.HasQuorum() && slices.Contains(m.Available(), e.Host)
}

// Available returns the hosts of the voters that run and can be reached.
func (m Model) Available() []string {
	return m.where(func(is member) bool { return !is.learner && is.fault() == "" })
}

// HasQuorum reports whether a majority of the voters is available.
func (m Model) HasQuorum() bool {
	return len(m.Available()) > len(m.where(func(is member) bool { return !is.learner }))/2
}

func (m Model) where(matches func(member) bool) []string {
	return slices.DeleteFunc(slices.Clone(m.hosts), func(host string) bool { return !matches(m.members[host]) })
}

// Check returns why an event may not come next.
func (m Model) Check(e harness.ScheduleEvent) error {
	if err := checkForm(e); err != nil {
		return err
	}
	if e.Host != "" && !slices.Contains(m.hosts, e.Host) {
		return fmt.Errorf("unknown host %q; the hosts are %s", e.Host, words.And(m.hosts))
	}
	if least := minMembers(e.Kind); len(m.hosts) < least {
		return fmt.Errorf("the event requires at least %d members", least)
	}
	if k, isFault := m.Fault(e); isFault {
		return m.checkFault(e, k)
	}
	return m.checkOperation(e)
}

func (m Model) checkFault(e harness.ScheduleEvent, k faultkind.Kind) error {
	switch op, afterOperation := operationNamed(m.previous.Kind); {
	case e.Meanwhile && !afterOperation:
		return errors.New(`"meanwhile" requires an operation on the previous line`)
	case e.Meanwhile && op.stopsEtcd && slices.Contains(k.Hosts, m.previous.Host):
		return hint.Add(fmt.Errorf("%s stops and starts etcd on %s itself", op.name, m.previous.Host), "inject the concurrent fault on another host")
	}
	for _, host := range k.Hosts {
		switch is := m.members[host]; {
		case is.outage.Name != "":
			return activeFaultError(host, is.outage.Name)
		case is.impairment.Name != "" && (k.Repair == faultkind.Heal || k.Repair == faultkind.Replace):
			return activeFaultError(host, is.impairment.Name)
		}
	}
	if k.Repair == faultkind.Replace {
		return m.checkOnlyChange(e.Host)
	}
	return nil
}

func (m Model) checkOperation(e harness.ScheduleEvent) error {
	is := m.members[e.Host]
	switch {
	case e.Kind == ReplaceMember, e.Kind == ReplaceWithLearner:
		return m.checkOthersHealthy(e.Host)
	case is.destroyed():
		return hint.Add(fmt.Errorf("%s has lost its data because of %s", e.Host, is.outage.Name), "use %s %s to recover it", ReplaceMember, e.Host)
	case e.Kind == Repair && len(m.Faults(e.Host)) == 0:
		return fmt.Errorf("%s has no fault", e.Host)
	case e.Kind == Repair, e.Kind == Restart && is.outage.Name == "":
		return nil
	case is.fault() != "":
		return activeFaultError(e.Host, is.fault())
	case !m.HasQuorum():
		return hint.Add(errors.New("the cluster has no quorum"), "repair another host first")
	case e.Kind == PromoteLearner && !is.learner:
		return fmt.Errorf("%s is not a learner", e.Host)
	case e.Kind == Upgrade && is.upgraded:
		return fmt.Errorf("%s is already upgraded", e.Host)
	case is.learner && e.Kind != PromoteLearner && e.Kind != ChangePeerURL: // the voting members carry out these two for the learner
		return learnerError(e.Host)
	case e.Kind == PromoteLearner, e.Kind == Upgrade:
		return m.checkOthersHealthy(e.Host)
	}
	return nil
}

// checkOnlyChange returns an error if another host than this one is in the middle of a replacement, or needs one.
func (m Model) checkOnlyChange(host string) error {
	for _, other := range m.hosts {
		switch is := m.members[other]; {
		case other == host:
		case is.destroyed():
			return hint.Add(fmt.Errorf("%s has lost its data, and only one member can be changed at a time", other),
				"add %s %s before this event", ReplaceMember, other)
		case is.learner:
			return learnerError(other)
		}
	}
	return nil
}

// checkOthersHealthy returns an error unless all other hosts have available voters. Otherwise etcd may refuse to add a member
// (EtcdServer.mayAddMember), and its guide forbids an upgrade.
func (m Model) checkOthersHealthy(host string) error {
	if err := m.checkOnlyChange(host); err != nil {
		return err
	}
	for _, other := range m.hosts {
		if fault := m.members[other].fault(); other != host && fault != "" {
			return activeFaultError(other, fault)
		}
	}
	return nil
}

func activeFaultError(host, fault string) error {
	remedy := Repair
	if k, _ := faultNamed(fault); k.Repair == faultkind.Replace {
		remedy = ReplaceMember
	}
	return hint.Add(fmt.Errorf("%s is still active on %s", fault, host), "add %s %s before this event", remedy, host)
}

func learnerError(host string) error {
	return hint.Add(fmt.Errorf("%s is still a learner", host), "add %s %s before this event", PromoteLearner, host)
}

// After returns the cluster after an event that Check allows.
func (m Model) After(e harness.ScheduleEvent) Model {
	next := Model{hosts: m.hosts, members: maps.Clone(m.members), previous: e}
	if k, isFault := m.Fault(e); isFault {
		if Lasts(e, k) {
			next.applyFault(k)
		}
		return next
	}
	is := m.members[e.Host]
	switch e.Kind {
	case Repair:
		is = member{learner: is.learner, upgraded: is.upgraded}
	case ReplaceMember, ReplaceWithLearner:
		is = member{learner: e.Kind == ReplaceWithLearner, upgraded: m.JoinsUpgraded(e.Host)}
	case PromoteLearner:
		is.learner = false
	case Upgrade:
		is.upgraded = true
	}
	next.members[e.Host] = is
	return next
}

// AfterStalled returns the cluster after an event that did not finish, so that Ending finishes it.
func (m Model) AfterStalled(e harness.ScheduleEvent) Model {
	switch e.Kind {
	case ReplaceMember, ReplaceWithLearner: // the member may be removed, and its data deleted
		return m.After(harness.ScheduleEvent{Kind: loseHost, Host: e.Host})
	case PromoteLearner:
		return m
	}
	return m.After(e)
}

func (m Model) applyFault(k faultkind.Kind) {
	for _, host := range k.Hosts {
		is := m.members[host]
		if k.Effect == faultkind.Down {
			is.outage = k
		} else {
			is.impairment = k
		}
		m.members[host] = is
	}
}

// Lasts reports whether an event leaves its fault in force.
func Lasts(e harness.ScheduleEvent, k faultkind.Kind) bool {
	return e.For == 0 && k.Repair != faultkind.BySupervisor
}

// Ending returns the events that make the cluster healthy again. They also finish an upgrade that was begun.
func (m Model) Ending() (events []harness.ScheduleEvent) {
	add := func(kind string, needed func(member) bool) {
		for _, host := range m.where(needed) {
			e := harness.ScheduleEvent{Kind: kind, Host: host}
			events = append(events, e)
			m = m.After(e)
		}
	}
	upgrading := len(m.where(func(is member) bool { return is.upgraded })) > 0
	add(Repair, func(is member) bool { return !is.destroyed() && (is.impairment.Name != "" || is.outage.Name != "") })
	add(ReplaceMember, member.destroyed)
	add(PromoteLearner, func(is member) bool { return is.learner })
	add(Upgrade, func(is member) bool { return upgrading && !is.upgraded })
	return events
}

// Validate returns an error for the first event of a schedule that the model does not allow.
func Validate(s harness.Schedule) error {
	m := NewModel(s.Members)
	for i, e := range s.Events {
		if err := m.Check(e); err != nil {
			return fmt.Errorf("event %d (%s): %w", i+1, e, err)
		}
		m = m.After(e)
	}
	return nil
}
