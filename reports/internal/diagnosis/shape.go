package diagnosis

import (
	"cmp"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Shape names a wrong result in which every member looks healthy: several clusters, or an empty one. It returns "" for
// any other.
func Shape(ev *harness.Evidence) string {
	d := newDrill(ev, nil, nil)
	return cmp.Or(separateClusters(d), emptyCluster(d), &mistake{}).text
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
	if n < 2 || n >= len(numbers) || listed > len(d.After) { // two leaders of one cluster would list more
		return nil
	}
	m := &mistake{text: fmt.Sprintf("The recovery left %s separate clusters, whose leaders are on %s.", numbers[n], hostsOf(leaders))}
	if listed == n {
		m.text = fmt.Sprintf("The recovery left %s clusters of one: on %s, etcd lists only itself.", numbers[n], hostsOf(leaders))
	}
	m.remedy = "Start one cluster, and let every other host join it by etcdctl member add, without data."
	for _, v := range leaders {
		if d.wasForced(v.Host) {
			m.remedy, m.line = "Use force-new-cluster on one member only, and let the others join it without data.", d.forcer(v.Host)
		} else if d.restored(v.Host) {
			m.remedy = "Restore with an --initial-cluster of all members, and each host's own --name and --initial-advertise-peer-urls."
			m.line = d.restoreFor(v.Host)
		}
	}
	return m
}

// emptyCluster fits if all serving members last began without data, and one of them founded a cluster.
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
	return &mistake{
		fmt.Sprintf("The recovery left an empty cluster: on %s, etcd started without data.", hostsOf(serving)),
		"Start etcd only on restored or surviving data, or as an added member with initial-cluster-state=existing.",
		cmp.Or(d.wiper(founder), d.starter(founder)),
	}
}

// wiper returns the line that last removed a host's data, or nil.
func (d *drill) wiper(host string) *line {
	return d.lineOf(d.effect(host, harness.ObjectData, harness.ChangeRemoved, harness.ChangeReplaced), removes)
}
