package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness"
)

const forceNewCluster = "force-new-cluster"

// forcer returns the line that set force-new-cluster on a host, or nil. It picks the first line that names the setting, because
// later lines may be trying to remove it.
func (d *drill) forcer(host string) *line {
	return cmp.Or(firstOf(d.on(host), all(changes, naming(forceNewCluster))), d.setter(host, forceNewCluster))
}

// forcedAgain reports whether a host's etcd was forced a second time, after the last member was added.
func (d *drill) forcedAgain(host string) bool {
	added := last(d.Effects, func(e harness.StepEffect) bool { return e.Change == harness.ChangeAdded })
	before := func(s harness.HostStart) bool { return s.Forced && s.At < added.At }
	return added != nil && d.lastStart(host, before) != nil && d.lastStart(host, forced).At > added.At
}

func forceLeft(d *drill) *mistake {
	for _, host := range d.Hosts {
		on, _ := strconv.ParseBool(setting(d.Settings.Restarted, host, forceNewCluster))
		if !on && !d.forcedAgain(host) {
			continue
		}
		if m := d.forcedContainer(host); m != nil {
			return m
		}
		file := "etcd's settings"
		if e := d.edit(host, forceNewCluster); e != nil {
			file = e.Name
		}
		m := &mistake{
			fmt.Sprintf("force-new-cluster is still set in %s on %s, so each restart removes all other members.", file, host),
			"Remove the setting once the member is healthy, and restart the member before others join.", d.forcer(host),
		}
		if d.forcedAgain(host) {
			if !on && d.isUnset(host, forceNewCluster) {
				m.text = fmt.Sprintf("force-new-cluster was still set when etcd on %s restarted, which removed all other members.", host)
			}
			return m
		}
		return d.unlessTried(m, lastOf(d.after(m.line), all(triesEdit, naming(forceNewCluster))))
	}
	return nil
}

func quorumNotRegained(d *drill) *mistake {
	hasSurvivor := slices.ContainsFunc(d.findings, func(f harness.Finding) bool { return f.Check == "cut-at-survivor" })
	survivors := d.hosts(func(h string) bool { return (hasSurvivor || !d.struck(h)) && d.runs(h) && d.hasOldData(h) })
	renewed := func(h string) bool { return d.serves(h) || d.wasForced(h) || d.restoreOn(h) != nil }
	if _, lost := d.At(harness.QuorumLost); !lost || survivors == nil || slices.ContainsFunc(d.Hosts, renewed) {
		return nil
	}
	change := lastOf(d.lines, changesMembers)
	if d.stage() == anyStage && (change == nil || !d.failedWaiting()) {
		return nil
	}
	m := &mistake{
		fmt.Sprintf("%s is still waiting for the lost members: its etcd never started with force-new-cluster, and membership changes require a quorum.",
			survivors[0]),
		"Restart the survivor once with force-new-cluster, or restore a backup on all members.",
		cmp.Or(change, d.starter(survivors[0])),
	}
	if l := d.keptContainer(survivors[0]); l != nil {
		return &mistake{m.text, recreate, l}
	}
	return d.unlessTried(m, lastOf(d.on(survivors[0]), all(either(changes, triesEdit), naming(forceNewCluster), not(mentions(forceNewCluster+"=false")))))
}

func forcedWithQuorum(d *drill) *mistake {
	hosts := d.hosts(d.wasForced)
	if hosts == nil || !d.keptQuorum() {
		return nil
	}
	harm := "which removed the other members"
	if d.violated("nothing-lost") != nil {
		harm = "and acknowledged writes are lost"
	} else if len(d.members()) != 1 {
		return nil
	}
	return &mistake{text: fmt.Sprintf("force-new-cluster was used on %s although the cluster had a quorum, %s.", hosts[0], harm), line: d.forcer(hosts[0])}
}
