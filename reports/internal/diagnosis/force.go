package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

var forces = naming("force-new-cluster")

// forcer returns the line that set force-new-cluster on a host, or nil.
func (d *drill) forcer(host string) *line {
	if l := lists.Find(d.on(host), func(l *line) bool { return forces.MatchString(l.text) }); l != nil {
		return *l // a later one may try to remove it
	}
	return d.setter(host, forces)
}

// forcedAgain reports whether a host's etcd was forced a second time, after the last member was added.
func (d *drill) forcedAgain(host string) bool {
	added := last(d.Effects, func(e harness.StepEffect) bool { return e.Change == harness.ChangeAdded })
	before := func(s harness.HostStart) bool { return s.Forced && s.At < added.At }
	return added != nil && d.lastStart(host, before) != nil && d.lastStart(host, forced).At > added.At
}

func forceLeft(d *drill) *mistake {
	for _, host := range d.Hosts {
		if on, _ := strconv.ParseBool(setting(d.Settings.Restarted, host, "force-new-cluster")); !on && !d.forcedAgain(host) {
			continue
		}
		file := "etcd's settings"
		if e := d.edit(host, forces); e != nil {
			file = e.Name
		}
		m := &mistake{
			fmt.Sprintf("force-new-cluster stays in %s on %s, so each restart throws out all other members.", file, host),
			"Remove the setting as soon as the member serves, and restart it before others join.", d.forcer(host),
		}
		if undo := lastOf(matching(d.on(host), triesEdit), forces); undo != nil && undo != m.line && !d.forcedAgain(host) {
			m.remedy, m.line = "This edit did not remove the setting: see that its pattern matches and that it writes the file, as sed -i does.", undo
		}
		return m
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
	if d.stage() == anyStage && (change == nil || d.failure == nil || !d.failure.waited()) {
		return nil
	}
	return &mistake{
		fmt.Sprintf("%s still waits for the lost members: its etcd never started with force-new-cluster, and members cannot change without a quorum.", survivors[0]),
		"Restart the survivor once with force-new-cluster, or restore a backup on all members.",
		cmp.Or(d.forcer(survivors[0]), d.starter(survivors[0]), change),
	}
}

// hadQuorum reports whether the disaster spared a majority.
func (d *drill) hadQuorum() bool { return 2*lists.Count(d.BornHosts, d.struck) < len(d.BornHosts) }

func forcedWithQuorum(d *drill) *mistake {
	hosts := d.hosts(d.wasForced)
	if _, lost := d.At(harness.QuorumLost); lost || hosts == nil || !d.hadQuorum() {
		return nil
	}
	harm := "which threw out the other members"
	if d.violated("nothing-lost") != nil {
		harm = "and acknowledged writes are lost"
	} else if len(d.members()) != 1 {
		return nil
	}
	return &mistake{
		fmt.Sprintf("A new cluster was forced from %s although the old one had a quorum, %s.", hosts[0], harm),
		"Force a new cluster only after the quorum is lost for good; until then, repair or replace the faulty member.", d.forcer(hosts[0]),
	}
}
