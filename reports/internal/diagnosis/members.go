package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// adder returns the line that added a host's member, or nil.
func (d *drill) adder(host string) *line {
	if d.documented() { // documented procedures record no effects
		return lastOf(d.lines, all(addsMember, not(failed), has(host)))
	}
	return d.lineOf(d.effect(host, harness.ObjectMember, harness.ChangeAdded))
}

// awaited reports whether a member was added for a host, and has not started.
func (d *drill) awaited(host string) bool {
	m := d.memberOn(host)
	return m != nil && m.Name == ""
}

func joinedAsNew(d *drill) *mistake {
	for _, host := range d.hosts(d.awaited) {
		if o := d.origin(host); o.Data == harness.NoData && !o.Joins {
			m := &mistake{
				fmt.Sprintf("%s was added to the cluster, but its etcd started with initial-cluster-state=new, so it did not join.", host),
				"Set initial-cluster-state=existing before the new member starts, as shown in the output of etcdctl member add.",
				cmp.Or(d.setter(host, "initial-cluster-state"), d.starter(host)),
			}
			if l := d.keptContainer(host); l != nil {
				return &mistake{m.text, recreate, l}
			}
			return d.unlessTried(m, lastOf(d.before(d.starter(host)), all(triesEdit, mentions("existing"))))
		}
	}
	return nil
}

func oldDataKept(d *drill) *mistake {
	for _, host := range d.Hosts {
		s := d.lastStart(host, asked)
		if s == nil || d.origin(host).Data == harness.NoData || d.members() == nil || d.serves(host) {
			continue
		}
		if !d.awaited(host) && !strings.Contains(d.lastWords(host), "permanently removed") {
			continue
		}
		data := "its old data"
		remedy := joinCluster
		l := d.starter(host)
		if d.restored(host) {
			data = "restored or copied data"
			l = cmp.Or(d.filler(host), l)
		} else if m := futileRemoval(d.on(host), d.dataDir(host), "its etcd cannot join as a new member"); m != nil && !d.wasWiped(host) {
			return m
		}
		if d.awaited(host) {
			remedy = "Empty the data directory before the new member starts: it gets its data from the leader."
		}
		return &mistake{fmt.Sprintf("etcd on %s was started with %s, so it cannot join as a new member.", host, data), remedy, l}
	}
	return nil
}

const findFaultyMember = "Find the faulty member first, and look up its ID by its name."

func wrongMemberRemoved(d *drill) *mistake {
	kept := d.hosts(func(h string) bool { return d.struck(h) && d.oldMemberListed(h) && d.hasOldData(h) })
	if len(kept) != 1 || d.wasForced(kept[0]) {
		return nil
	}
	for _, host := range d.BornHosts {
		if l := lastOf(d.lines, removesMember); l != nil && !d.struck(host) && !d.oldMemberListed(host) {
			return &mistake{
				fmt.Sprintf("The healthy member on %s was removed, and the faulty one on %s was kept.", host, kept[0]),
				findFaultyMember, l,
			}
		}
	}
	return nil
}

const removeFirst = "Run etcdctl member remove with the old member's hexadecimal ID, before member add."

// notRemoved returns the mistake of a runbook that left a host's old member in the list. If it tried to remove a member by
// another ID, that line is at fault.
func (d *drill) notRemoved(host string, m *mistake) *mistake {
	tried := lastOf(d.lines, all(removesMember, failed), removesMember)
	m = d.unlessTried(m, tried)
	if id := fmt.Sprintf("%x", viewOf(d.Before, host).MemberID); tried != nil && !mentions(id)(tried) {
		m.remedy = fmt.Sprintf("The old member had the ID %s in this drill. Make the runbook look up the ID in the first column of etcdctl member list.", id)
	}
	return m
}

// wrongID matches the errors of etcd and of etcdctl for the ID of a member.
var wrongID = lazyregexp.New(`member not found|member ID`)

func deadMemberListed(d *drill) *mistake {
	faulty := lists.Filter(d.BornHosts, func(h string) bool { return d.struck(h) && d.oldMemberListed(h) })
	if f := d.failure; f != nil && len(faulty) == 1 && removesMember(f.line) && wrongID.MatchString(f.output) {
		return d.notRemoved(faulty[0],
			&mistake{text: fmt.Sprintf("The old member of %s was not removed, because the correct member ID was not passed to etcdctl.", faulty[0])})
	}
	add := lastOf(d.lines, addsMember)
	if add == nil || !failed(add) || !slices.ContainsFunc(d.Hosts, d.serves) {
		return nil
	}
	if d.failure != nil && !d.failedWaiting() && !d.stuckInStart() {
		return nil
	}
	host := lists.Find(faulty, func(h string) bool { return !d.serves(h) })
	if host == nil {
		return nil
	}
	return d.notRemoved(*host, &mistake{fmt.Sprintf("The old member of %s was not removed, so etcd refuses to add the new one.", *host), removeFirst, add})
}

func memberNotReplaced(d *drill) *mistake {
	for _, host := range d.Hosts {
		if d.origin(host).Data == harness.NoData && d.oldMemberListed(host) && !d.serves(host) && slices.ContainsFunc(d.Hosts, d.serves) {
			return d.notRemoved(host, &mistake{
				fmt.Sprintf("etcd on %s was started without data, but its old member was not removed and added again.", host),
				replaceMember, cmp.Or(d.wiper(host), d.starter(host)),
			})
		}
	}
	return nil
}

func memberNotAdded(d *drill) *mistake {
	for _, host := range d.Hosts {
		if d.origin(host).Data != harness.NoData || d.members() == nil || d.memberOn(host) != nil || d.serves(host) || d.adder(host) != nil {
			continue
		}
		m := &mistake{
			fmt.Sprintf("etcd on %s was started, but no member was added to the cluster for it.", host),
			"Retry etcdctl member add until it succeeds, and only then start the new member.", d.starter(host),
		}
		if add := lastOf(d.lines, addsMember); add != nil && failed(add) {
			m.line = add
		}
		return d.unlessTried(m, d.repeatedInVain(lastOf(d.lines, addsMember)))
	}
	return nil
}

var changesMembers = runs("member add", "member remove", "member promote", "member update")

// notReady matches etcd's errors for a change of members that may succeed later (mayAddMember and mayPromoteMember in etcdserver).
var notReady = lazyregexp.New(`etcdserver: (unhealthy cluster|can only promote a learner member which is in sync)`)

func memberChangeRefused(d *drill) *mistake {
	f := d.failure
	if f == nil || !notReady.MatchString(f.output) {
		return nil
	}
	m := &mistake{
		"A membership change was attempted too soon after a member had started: " + quote(f.output),
		"Retry the command until it succeeds: members must be connected for 5 s, and a learner must have caught up.",
		cmp.Or(lastOf(d.lines, changesMembers), f.line),
	}
	if down := lists.Filter(d.BornHosts, func(h string) bool { return d.memberOn(h) != nil && !d.serves(h) }); down != nil {
		m.text = fmt.Sprintf("etcd refuses this membership change while the member on %s is down: %s", down[0], quote(f.output))
		m.remedy = "Remove or start that member first, and check the ID that is passed to the command."
		return m
	}
	return d.unlessTried(m, d.repeatedInVain(m.line))
}

func learnerNotPromoted(d *drill) *mistake {
	for _, host := range d.Hosts {
		member := d.memberOn(host)
		if member == nil || !member.Learner || member.Name == "" {
			continue
		}
		m := &mistake{
			fmt.Sprintf("%s joined as a learner and was not promoted, so it has no vote.", host),
			"Retry etcdctl member promote until it succeeds. A learner also fails etcdctl endpoint health.", cmp.Or(d.adder(host), lastOf(d.lines, addsMember)),
		}
		promote := lastOf(d.lines, runs("member promote"))
		if promote != nil && failed(promote) {
			m.line = promote
		}
		return d.unlessTried(m, d.repeatedInVain(promote))
	}
	return nil
}

func memberMissing(d *drill) *mistake {
	missing := lists.Filter(d.BornHosts, func(h string) bool { return d.memberOn(h) == nil })
	n := len(d.members())
	if n == 0 || n >= len(d.BornHosts) || missing == nil || d.Site == nil {
		return nil
	}
	m := &mistake{
		fmt.Sprintf("The cluster is left with %d of its %d members: there is no member on %s.", n, len(d.BornHosts), words.And(missing)),
		addMissing,
		cmp.Or(d.lineOf(d.effect(missing[0], harness.ObjectMember, harness.ChangeRemoved), removesMember, naming(forceNewCluster), restores), lastOf(d.lines, removesMember)),
	}
	if hosts := d.hosts(d.wasForced); hosts != nil && m.line == nil {
		m.text = fmt.Sprintf("force-new-cluster on %s removed the other members, and no member was added back on %s.", hosts[0], words.And(missing))
		m.line = d.forcer(hosts[0])
	}
	if add := lastOf(d.lines, addsMember); add != nil && failed(add) {
		return d.unlessTried(m, add)
	}
	return m
}

func tooManyMembers(d *drill) *mistake {
	n := len(d.members())
	if n <= len(d.BornHosts) {
		return nil
	}
	add := lastOf(d.lines, addsMember)
	if lost := lists.Filter(d.BornHosts, func(h string) bool { return d.struck(h) && d.oldMemberListed(h) && !d.serves(h) }); lost != nil {
		text := fmt.Sprintf("The lost member of %s is still listed in addition to its replacement, so it counts towards the quorum.", lost[0])
		return d.notRemoved(lost[0], &mistake{text, removeFirst, add})
	}
	return &mistake{
		fmt.Sprintf("The cluster has %d members, but had %d before the disaster.", n, len(d.BornHosts)),
		"Add one member for each that was removed, or declare a larger cluster with --expect-members.", cmp.Or(add, lastOf(d.lines, restores)),
	}
}

// healthyMemberStopped detects the stop of a member that the quorum needed, because another member was down already.
func healthyMemberStopped(d *drill) *mistake {
	healthy := lists.Filter(d.BornHosts, func(h string) bool { return !d.struck(h) })
	exit := lists.Find(d.Exits, func(e harness.HostExit) bool { return e.Asked && e.At > d.began && slices.Contains(healthy, e.Host) })
	if exit == nil || len(healthy) != len(d.BornHosts)/2+1 {
		return nil
	}
	replaced := func(s harness.HostStart) bool {
		ended := func(e harness.HostExit) bool { return e.Host == s.Host && e.At > s.At && e.At < exit.At }
		stillRuns := s.At < exit.At && !slices.ContainsFunc(d.Exits, ended)
		return s.At > d.began && stillRuns && !slices.Contains(healthy, s.Host)
	}
	if slices.ContainsFunc(d.Starts, replaced) {
		return nil
	}
	return &mistake{
		fmt.Sprintf("The healthy member on %s was stopped while another was down, so the cluster lost its quorum.", exit.Host),
		"Leave the healthy members running until the new member serves requests.", d.during(exit.Host, exit.At, either(stops, does(harness.ActionRestart))),
	}
}

func memberMisnamed(d *drill) *mistake {
	for _, h := range d.Site {
		m := d.memberOn(h.Host)
		want := cmp.Or(h.Member, h.Host)
		if m != nil && m.Name != "" && m.Name != want {
			return &mistake{
				fmt.Sprintf("The member on %s has the name %q instead of %q.", h.Host, m.Name, want),
				"Give each member its own host's name in etcd's settings.", d.setter(h.Host, "name"),
			}
		}
	}
	return nil
}

func otherCluster(d *drill) *mistake {
	for _, p := range d.Peerings {
		if p.OtherCluster && slices.Contains(d.Hosts, p.Host) && !d.serves(p.Host) && d.origin(p.Host).BeginsAnew() {
			return &mistake{
				fmt.Sprintf("etcd on %s started a separate cluster, so it and its peers reject each other (cluster ID mismatch).", p.Host),
				joinCluster, d.starter(p.Host),
			}
		}
	}
	return nil
}
