package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// finalViews returns the views of these hosts at the end. missing names the hosts that did not answer, and why. An empty
// list of hosts counts as missing evidence too.
func finalViews(ev *harness.Evidence, hosts []string) (views []harness.MemberView, missing []string) {
	if len(hosts) == 0 {
		missing = append(missing, "there was no host to query")
	}
	for _, host := range hosts {
		switch v, ok := viewOf(ev.After, host); {
		case !ok:
			missing = append(missing, host+" was not queried")
		case v.Error != "":
			missing = append(missing, fmt.Sprintf("%s did not respond: %s", host, v.Error))
		default:
			views = append(views, v)
		}
	}
	return views, missing
}

// viewOf returns the view of one host; ok is false if it was not asked.
func viewOf(views []harness.MemberView, host string) (v harness.MemberView, ok bool) {
	return find(views, func(v harness.MemberView) bool { return v.Host == host })
}

// MembersAre compares the member list, as each member reports it, with the hosts that should be members: all voters, all
// started, each with a name of its own and at its host's addresses.
type MembersAre struct {
	none
	// Who selects among the hosts that the cluster was created on, or names other hosts.
	Who harness.Selector
	// Or is an optional alternative to Who, because a new host may either take the name of the host that it replaces, or
	// have its own.
	Or harness.Selector `json:",omitzero"`
}

// Name returns "members-are".
func (MembersAre) Name() string { return "members-are" }

// Claim returns the statement that is true if the check passes.
func (c MembersAre) Claim() string {
	or := ""
	if !c.Or.IsZero() {
		or = ", or else " + c.Or.String() + ","
	}
	return fmt.Sprintf("each member lists exactly %s%s as started voting members, at their own addresses", c.Who, or)
}

// Judge compares the lists.
func (c MembersAre) Judge(ev *harness.Evidence) harness.Result {
	result := membersAre(ev, c.Who)
	if result.Verdict != harness.Held && !c.Or.IsZero() {
		if other := membersAre(ev, c.Or); other.Verdict == harness.Held {
			return other
		}
	}
	return result
}

func membersAre(ev *harness.Evidence, who harness.Selector) harness.Result {
	want, err := expected(who, selectableHosts(ev))
	if err != nil {
		return notSeen("the expected members are unknown: %v", err)
	}
	if len(want) == 0 {
		return notSeen("no host is expected to be a member")
	}

	ev, want = withoutAbsent(ev, want)
	views, missing := finalViews(ev, slices.Sorted(slices.Values(want)))
	for i, host := range want {
		want[i] = memberOn(ev, host)
	}
	slices.Sort(want)

	// A problem of one kind causes problems of the later kinds, so only the first kind is reported.
	for _, wrongIn := range []func(*harness.Evidence, harness.MemberView, []string) string{wrongNames, wrongOwnName, wrongURLs} {
		var wrong []string
		for _, v := range views {
			if text := wrongIn(ev, v, want); text != "" {
				wrong = append(wrong, v.Host+" "+text)
			}
		}
		if len(wrong) > 0 {
			return violated(wrong, "%s", wrong[0])
		}
	}
	return conclude(nil, missing, "each member lists %s", strings.Join(want, ", "))
}

// memberOn returns the name of a host's member. It can differ from the host's name in system containers, or after a recovery.
func memberOn(ev *harness.Evidence, host string) string {
	is, _ := find(ev.Site, func(h harness.SiteHost) bool { return h.Host == host })
	return cmp.Or(is.Member, host)
}

// selectableHosts returns the hosts that "everyone" selects, which are the cluster's original hosts. For evidence of older
// versions, it returns all hosts of the drill, in the order in which they were provisioned.
func selectableHosts(ev *harness.Evidence) []string {
	all := slices.Clone(ev.BornHosts)
	if ev.Site != nil {
		return all
	}
	for _, host := range ev.Hosts {
		if !slices.Contains(all, host) {
			all = append(all, host)
		}
	}
	return all
}

// expected resolves the hosts that should be members. Named hosts may have been provisioned later.
func expected(who harness.Selector, born []string) ([]string, error) {
	known := slices.Clone(born)
	for name := range strings.SplitSeq(who.String(), ",") {
		if harness.ValidHostName(name) && !slices.Contains(known, name) {
			known = append(known, name)
		}
	}
	return who.Select(known, "")
}

// wrongNames compares the names in a view's member list with those that should be there.
func wrongNames(ev *harness.Evidence, v harness.MemberView, want []string) string {
	var names []string
	for _, m := range v.Members {
		switch {
		case m.Name == "":
			return fmt.Sprintf("lists member %x at %s, which was never started", m.ID, strings.Join(m.PeerURLs, ","))
		case m.Learner:
			return fmt.Sprintf("lists %s as a learner", m.Name)
		}
		names = append(names, m.Name)
	}

	slices.Sort(names)
	switch {
	case len(names) != len(want) && ev.Site != nil:
		return fmt.Sprintf("lists %d members instead of %d: %s, not %s", len(names), len(want), strings.Join(names, ", "), strings.Join(want, ", "))
	case !slices.Equal(names, want):
		return fmt.Sprintf("lists %s, not %s", strings.Join(names, ", "), strings.Join(want, ", "))
	}
	return ""
}

// wrongOwnName reports a member that has the name of another host.
func wrongOwnName(ev *harness.Evidence, v harness.MemberView, _ []string) string {
	if ev.Site == nil { // evidence of an older version
		return ""
	}
	own := slices.IndexFunc(v.Members, func(m harness.Member) bool { return m.ID == v.MemberID })
	if own >= 0 && v.Members[own].Name != memberOn(ev, v.Host) {
		return fmt.Sprintf("runs as member %s: its name belongs to another host", v.Members[own].Name)
	}
	return ""
}

// ClusterID holds when the cluster ID is kept or new, as the procedure requires.
type ClusterID struct {
	none
	Kept bool // if false, the ID must be new, so that no member of the old cluster can take part
}

// Name returns "cluster-id".
func (ClusterID) Name() string { return "cluster-id" }

// Claim returns the statement that is true if the check passes.
func (c ClusterID) Claim() string {
	if c.Kept {
		return "the cluster ID is the same as before"
	}
	return "the cluster has a new ID"
}

// Judge compares the ID before with the ID that each member reports after.
func (c ClusterID) Judge(ev *harness.Evidence) harness.Result {
	before := originalClusterID(ev)
	if before == 0 {
		return notSeen("the members did not report one common cluster ID before the fault")
	}

	views, missing := finalViews(ev, ev.Hosts)
	var wrong []string
	var after uint64
	for _, v := range views {
		after = v.ClusterID
		switch {
		case v.ClusterID == 0:
			missing = append(missing, v.Host+" reported no cluster ID")
		case !c.Kept && v.ClusterID == before:
			wrong = append(wrong, fmt.Sprintf("%s still has the old cluster ID, %x", v.Host, before))
		case c.Kept && v.ClusterID != before:
			wrong = append(wrong, fmt.Sprintf("%s has cluster ID %x; before the fault it was %x", v.Host, v.ClusterID, before))
		case v.ClusterID != views[0].ClusterID:
			wrong = append(wrong, fmt.Sprintf("%s has cluster ID %x, but %s has %x", v.Host, v.ClusterID, views[0].Host, views[0].ClusterID))
		}
	}
	return conclude(wrong, missing, "the cluster ID was %x and is now %x", before, after)
}

// MemberReplaced holds when a host has a new member: no member lists the old ID, and each lists the new member.
type MemberReplaced struct {
	none
	Host string
	// Elsewhere is true if the new member has another name, or if there is no new member. Then only the old ID is checked.
	// Evidence of older versions does not have this field.
	Elsewhere bool `json:",omitempty"`
	// UnlessRestored lets the old ID stay if the history of the whole cluster was replaced, because earlier votes no longer matter then.
	// It may also stay if a complication made the host unreachable, and its etcd does not serve.
	UnlessRestored bool `json:",omitempty"`
}

// Name returns "member-replaced".
func (MemberReplaced) Name() string { return "member-replaced" }

// Claim returns the statement that is true if the check passes.
func (c MemberReplaced) Claim() string {
	if c.UnlessRestored {
		return "the old member on " + c.Host + " is removed, unless the whole cluster was restored"
	}
	if c.Elsewhere {
		return "the lost member on " + c.Host + " is removed"
	}
	return "the lost member on " + c.Host + " is replaced by a new member"
}

// Judge compares the IDs before with every list after.
func (c MemberReplaced) Judge(ev *harness.Evidence) harness.Result {
	was, asked := viewOf(ev.Before, c.Host)
	if !asked || was.Error != "" || was.MemberID == 0 {
		return notSeen("it is unknown which member was on %s before", c.Host)
	}
	if _, replaced := ev.At(harness.HistoryReplaced); replaced && c.UnlessRestored {
		return held("the cluster was restored or recreated, so earlier Raft votes no longer matter")
	}
	if away := ev.Complication; away != nil && away.Absent && away.Host == c.Host && c.UnlessRestored {
		return held("%s was unreachable, so the recovery could not replace its member", c.Host)
	}

	views, missing := finalViews(ev, ev.Hosts)
	for _, v := range views {
		named := false
		for _, m := range v.Members {
			if m.ID == was.MemberID {
				return violated(nil, "%s still lists the lost member %x", v.Host, m.ID)
			}
			named = named || m.Name == memberOn(ev, c.Host)
		}
		if !named && !c.Elsewhere {
			return violated(nil, "%s lists no member %s", v.Host, c.Host)
		}
	}

	if c.Elsewhere {
		return conclude(nil, missing, "no member lists %x any longer", was.MemberID)
	}
	is, _ := viewOf(ev.After, c.Host)
	return conclude(nil, missing, "the member ID was %x and is now %x", was.MemberID, is.MemberID)
}
