package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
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
// started, each under its host's name and addresses.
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

// memberOn returns the name of a host's member. It can differ from the host's name only in system containers.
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
	for _, name := range strings.Split(who.String(), ",") {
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

// wrongURLs reports the first member that is listed at a URL which is not its own.
func wrongURLs(ev *harness.Evidence, v harness.MemberView, _ []string) string {
	if ev.Site == nil {
		return ""
	}

	for _, m := range v.Members {
		own, ok := hostOfMember(ev, m.Name)
		if !ok {
			return fmt.Sprintf("lists %s, but no host has that name", m.Name)
		}

		_, excused := lostPeerURL(ev, v) // a member without peers does not use its peer URL: see PeerURLKept
		peerAliases := equivalentURLs(ev, own, own.PeerURL, func(m harness.Member) []string { return m.PeerURLs })
		if text := describeForeignURL(ev, m.PeerURLs, own.PeerURL, peerAliases); text != "" && !excused {
			return fmt.Sprintf("lists %s to its peers at %s", m.Name, text)
		}

		if len(m.ClientURLs) == 0 { // a member publishes its client URLs when it has joined
			if its, _ := viewOf(ev.After, own.Host); its.Serves && its.MemberID == m.ID {
				return fmt.Sprintf("lists %s without a client URL, although that member serves requests", m.Name)
			}
			return fmt.Sprintf("lists %s, whose etcd never joined the cluster", m.Name)
		}
		clientAliases := equivalentURLs(ev, own, own.ClientURL, func(m harness.Member) []string { return m.ClientURLs })
		if text := describeForeignURL(ev, m.ClientURLs, own.ClientURL, clientAliases); text != "" {
			return fmt.Sprintf("lists %s to clients at %s", m.Name, text)
		}
		if url := newUnpublishedURL(ev, own, m); url != "" {
			return fmt.Sprintf("lists %s to clients at %s, but its container does not publish that port", m.Name, url)
		}
	}
	return ""
}

// hostOfMember returns the host whose member has a name. The member on a new machine may have taken the name of a lost one, so the
// hosts of the recovered cluster come first.
func hostOfMember(ev *harness.Evidence, name string) (host harness.SiteHost, ok bool) {
	hasName := func(h harness.SiteHost) bool { return memberOn(ev, h.Host) == name }
	host, ok = find(ev.Site, func(h harness.SiteHost) bool { return hasName(h) && slices.Contains(ev.Hosts, h.Host) })
	if ok {
		return host, true
	}
	return find(ev.Site, hasName)
}

// newUnpublishedURL returns a client URL that a member has got in the recovery, and that does not lead into its container, or "".
func newUnpublishedURL(ev *harness.Evidence, h harness.SiteHost, m harness.Member) string {
	view, _ := viewOf(ev.Before, h.Host)
	former, _ := find(view.Members, func(other harness.Member) bool { return other.Name == h.Member })
	url, _ := find(m.ClientURLs, func(url string) bool {
		isNew := url != h.ClientURL && !slices.Contains(former.ClientURLs, url)
		return isNew && settings.IsUnpublished(ev.Settings.After.Hosts[h.Host].Supervision, url)
	})
	return url
}

// equivalentURLs returns the accepted alternatives to a host's own URL: the same URL with each name of the host, and the URLs
// that a system container's member had before the fault. It omits the URLs with an address that the host no longer has.
func equivalentURLs(ev *harness.Evidence, h harness.SiteHost, own string, of func(harness.Member) []string) (urls []string) {
	scheme, rest, _ := strings.Cut(own, "://")
	for name := range strings.FieldsSeq(h.Names + " " + h.Aliases) {
		urls = append(urls, scheme+"://"+name+rest[max(0, strings.LastIndex(rest, ":")):])
	}

	before, _ := viewOf(ev.Before, h.Host)
	if m, ok := find(before.Members, func(m harness.Member) bool { return h.Member != "" && m.Name == h.Member }); ok {
		urls = append(urls, of(m)...)
	}
	return slices.DeleteFunc(urls, func(url string) bool { return atFormerAddress(h, url) })
}

// describeForeignURL names the first of a member's URLs that is not its own, or "".
func describeForeignURL(ev *harness.Evidence, urls []string, own string, aliases []string) string {
	for _, url := range urls {
		url = strings.TrimSuffix(url, "/")
		if url == own || slices.Contains(aliases, url) {
			continue
		}

		leads := "leads to no host"
		for _, h := range ev.Site {
			if url == h.PeerURL || url == h.ClientURL {
				leads = "leads to " + h.Host
			}
		}
		return fmt.Sprintf("%s, which %s; the member's own URL is %s", url, leads, own)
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

// MemberReplaced holds when a host has a new member: no member lists the old ID, and each lists the host's name.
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
	return "the lost member on " + c.Host + " is replaced by a new member with the same name"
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
