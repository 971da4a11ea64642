package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Shape describes a failed recovery in which every member looks healthy: it left several clusters, or one that began empty.
// Otherwise Shape returns "".
func Shape(ev *harness.Evidence, findings []harness.Finding) string {
	d := newDrill(ev, findings, nil)
	for _, r := range table {
		if !isAmong(r.id, "separate-clusters keys-copied empty-cluster") {
			continue
		}
		if m := d.match(r); m != nil {
			return m.text
		}
	}
	return ""
}

func hostsOf(views []harness.MemberView) string {
	return words.And(lists.Map(views, func(v harness.MemberView) string { return v.Host }))
}

func separateClusters(d *drill) *mistake {
	leaders := lists.Filter(d.After, func(v harness.MemberView) bool { return v.Serves && v.Leader == v.MemberID })
	listed := 0
	for _, v := range leaders {
		listed += len(v.Members)
	}
	numbers := []string{2: "two", "three", "four", "five", "six", "seven", "eight", "nine"}
	n := len(leaders)
	oneCluster := listed > len(d.After) && len(d.Clusters()) == 1 // it may have two leaders for a moment
	if n < 2 || n >= len(numbers) || oneCluster {
		return nil
	}
	m := &mistake{text: fmt.Sprintf("The recovery left %s separate clusters, whose leaders are on %s.", numbers[n], hostsOf(leaders))}
	if listed == n {
		m.text = fmt.Sprintf("The recovery left %s single-member clusters: on %s, etcd lists only itself.", numbers[n], hostsOf(leaders))
	}
	m.remedy = "Start one cluster, then add every other host with etcdctl member add and an empty data directory."
	for _, v := range leaders {
		if d.wasForced(v.Host) {
			m.remedy = "Use force-new-cluster on one member only, and let the others join it without data."
			m.line = d.forcer(v.Host)
		} else if d.restored(v.Host) {
			m.remedy = "Restore with an --initial-cluster of all members, and each host's own --name and --initial-advertise-peer-urls."
			m.line = d.restoreFor(v.Host)
		} else if m.line == nil && len(v.Members) == 1 {
			m.line = cmp.Or(d.setter(v.Host, "initial-cluster"), d.starter(v.Host))
		}
	}
	return m
}

// emptyCluster detects that all serving members last started without data, and that one of them bootstrapped a new cluster.
func emptyCluster(d *drill) *mistake {
	serving := lists.Filter(d.After, func(v harness.MemberView) bool { return v.Serves })
	founder := ""
	for _, v := range serving {
		s := last(d.Starts, func(s harness.HostStart) bool {
			return s.Host == v.Host && s.At >= d.Marks[harness.Struck] && s.EtcdStart != nil && s.Data != harness.OwnData
		})
		if s == nil || s.Data != harness.NoData {
			return nil
		}
		if !s.Joins {
			founder = cmp.Or(founder, v.Host)
		}
	}
	if founder == "" || len(d.Before) == 0 {
		return nil
	}
	m := &mistake{
		fmt.Sprintf("The recovery left an empty cluster: on %s, etcd started without data.", hostsOf(serving)),
		"Start etcd only on restored or surviving data, or as an added member with initial-cluster-state=existing.",
		cmp.Or(d.wiper(founder), d.starter(founder)),
	}
	return d.unlessTried(m, lastOf(d.on(founder), all(failed, either(restores, fills(d.dataDir(founder))))))
}

// keysCopied detects a cluster that began empty, and has most of the old keys nevertheless.
func keysCopied(d *drill) *mistake {
	empty := emptyCluster(d)
	if empty == nil || d.DatasetAfter == nil {
		return nil
	}
	hasPreloaded := d.DatasetBefore != nil && 2*d.DatasetAfter.Keys > d.DatasetBefore.Keys
	if !hasPreloaded && d.DatasetAfter.App.Intact == 0 {
		return nil
	}
	return &mistake{
		"The recovery copied keys into a new cluster, so they have lost their leases and revisions.",
		"Keep etcd's database: use a snapshot instead of a dump, or copy only the missing keys into the running cluster.",
		cmp.Or(lastOf(d.lines, puts), empty.line),
	}
}

// wiper returns the line that last removed a host's data, or nil if the data is back.
func (d *drill) wiper(host string) *line {
	if d.documented() {
		return lastOf(d.on(host), all(empties(harness.DataDir), has(harness.DataDir, harness.DataDir+"/member", harness.DataDir+"/*")))
	}
	return d.lineOf(d.removal(host), empties(d.dataDir(host)), removes)
}

// wasWiped reports whether a host's data was removed, even if it was put back.
func (d *drill) wasWiped(host string) bool {
	return d.wiper(host) != nil || d.effect(host, harness.ObjectData, harness.ChangeRemoved) != nil
}

const fenceOldHosts = "Wipe the data of the other hosts before their etcd can start, and restore with a new --initial-cluster-token."

// oldMembersReturned detects members that came up on their old data, and have the ID of the restored cluster.
func oldMembersReturned(d *drill) *mistake {
	restored := d.hosts(d.restored)
	if len(restored) != 1 || !d.followedUnlistedLeader(restored[0]) {
		return nil
	}
	origin := d.origin(restored[0])
	old := d.hosts(func(h string) bool {
		s := d.lastStart(h, supervised)
		return d.hasOldData(h) && s != nil && s.At > origin.At && s.ClusterID == origin.ClusterID
	})
	if old == nil {
		return nil
	}
	return &mistake{
		fmt.Sprintf("%s came back with the old data, and pulled the restored member on %s into the old cluster.", words.And(old), restored[0]),
		fenceOldHosts, cmp.Or(d.starter(old[0]), lastOf(d.lines, runs("host on"))),
	}
}

// followedUnlistedLeader reports whether a host's etcd took a leader that it does not list as a member. It hangs then, or exits
// at a log entry about a member that it does not know (UpdateAttributes in etcd's membership).
func (d *drill) followedUnlistedLeader(host string) bool {
	v := viewOf(d.After, host)
	listed := slices.ContainsFunc(v.Members, func(m harness.Member) bool { return m.ID == v.Leader })
	return (v.Leader != 0 && len(v.Members) > 0 && !listed) || strings.Contains(d.lastWords(host), "member unknown")
}

func notFenced(d *drill) *mistake {
	t := lists.Find(d.Trials, func(t harness.TrialRecord) bool { return t.Return != nil })
	if t == nil {
		return nil
	}
	return &mistake{
		text:   fmt.Sprintf("The lost hosts are not fenced: when they were powered on again, etcd on %s ran with its old data.", words.And(t.Struck)),
		remedy: fenceOldHosts,
	}
}

// survivorWiped detects that the data from which the new cluster started was removed before another member had a copy.
func survivorWiped(d *drill) *mistake {
	founders := d.hosts(func(h string) bool { return d.restored(h) || d.wasForced(h) })
	if len(founders) != 1 || d.runs(founders[0]) || slices.ContainsFunc(d.Hosts, d.serves) {
		return nil
	}
	host := founders[0]
	l := d.wiper(host)
	if l == nil || d.startedSince(host, l.step.At) || d.mayBeRefilled(d.dataDir(host), l) {
		return nil
	}
	return &mistake{
		fmt.Sprintf("The data on %s was removed, although the new cluster had been started from that data.", host),
		"Wipe only the hosts that will join the cluster, never the survivor.", l,
	}
}
