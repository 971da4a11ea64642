package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// VictimChoices returns the sets of hosts that a disaster can affect, or only the set that Options.Victims selects. hostnames
// maps the drill's host names to the user's. VictimChoices starts nothing.
func VictimChoices(s harness.Scenario, o Options) (choices []harness.Victims, hostnames map[string]string, err error) {
	cluster, err := viewLayout(s, o)
	if err == nil {
		s, err = resized(s, o, cluster)
	}
	if err == nil && !hasVictims(s) {
		err = notADisaster()
	}
	if err != nil {
		return nil, nil, new(plan).unsuited(s, o, err)
	}

	if len(o.Victims) > 0 {
		s.Choices = []harness.Victims{s.Victims}
	}
	return s.Choices, hostnamesOf(s, cluster), nil
}

func hasVictims(s harness.Scenario) bool { return s.NeedsRecovery && len(s.Choices) > 0 }

func notADisaster() error {
	return hint.ForOptions(hint.Add(errors.New("the victims cannot be chosen, because the scenario's documented procedure names specific hosts"),
		"pass --victim with a disaster, such as member-lost or quorum-lost"), "victim")
}

func hostnamesOf(s harness.Scenario, cluster *layout.Cluster) map[string]string {
	names := map[string]string{}
	for i, host := range s.Given.Hosts() {
		names[host] = host
		if cluster != nil {
			names[host] = cluster.Members[i].Hostname
		}
	}
	return names
}

// withNamedVictims returns the scenario with the victim set that has exactly the named hosts, or else with the first that includes
// them.
func withNamedVictims(s harness.Scenario, names []string, cluster *layout.Cluster) (harness.Scenario, error) {
	if len(names) == 0 {
		return s, nil
	}
	if !hasVictims(s) {
		return s, notADisaster()
	}
	if slices.Contains(names, allVictims) && (cluster == nil || cluster.HostNamed(allVictims) == "") {
		return withAllVictims(s, names)
	}

	names, err := withoutAllBut(s, names, cluster)
	if err != nil {
		return s, err
	}

	var named []string
	choices := slices.Clone(s.Choices)
	for _, name := range names {
		host := name
		if cluster != nil {
			host = cluster.HostReachedBy(name)
		}
		if !slices.Contains(s.Given.Hosts(), host) {
			err := fmt.Errorf("the victim %s is not a host with an etcd member", words.Quote(name))
			return s, hint.Add(err, "pass --victim each, or choose from %s", victimFlagValue(s.Given.Hosts(), hostnamesOf(s, cluster)))
		}
		named = append(named, host)
		choices = slices.DeleteFunc(choices, func(v harness.Victims) bool { return !slices.Contains(v.Hosts, host) })
	}

	named = slices.Compact(slices.Sorted(slices.Values(named)))
	isNamed := func(v harness.Victims) bool { return slices.Equal(v.Hosts, named) }
	if at := slices.IndexFunc(s.OtherChoices, isNamed); at >= 0 && !slices.ContainsFunc(choices, isNamed) {
		return s.WithVictims(s.OtherChoices[at]), nil
	}
	if len(choices) == 0 {
		err := fmt.Errorf("the disaster cannot affect %s together", words.And(names))
		if LosesHosts(s) && 2*len(named) >= s.Given.Members {
			return s, hint.Add(err, "the cluster has no quorum without them: choose quorum-lost")
		}
		return s, hint.Add(err, "the disaster affects %s, for example --victim %s",
			words.Count(len(s.Victims.Hosts), "host"), victimFlagValue(s.Victims.Hosts, hostnamesOf(s, cluster)))
	}
	return s.WithVictims(choices[0]), nil
}

// allButPrefix, followed by a host, stands for all other hosts in Options.Victims.
const allButPrefix = "all-but-"

// withoutAllBut replaces a name with allButPrefix by the hosts that it stands for, unless a host has that name.
func withoutAllBut(s harness.Scenario, names []string, cluster *layout.Cluster) ([]string, error) {
	at := slices.IndexFunc(names, func(name string) bool {
		return strings.HasPrefix(name, allButPrefix) && (cluster == nil || cluster.HostNamed(name) == "")
	})
	if at < 0 {
		return names, nil
	}
	if len(names) > 1 {
		return nil, hint.Add(fmt.Errorf("--victim %s cannot be combined with host names", words.Quote(names[at])), "pass one or the other")
	}

	name := strings.TrimPrefix(names[0], allButPrefix)
	survivor := name
	if cluster != nil {
		survivor = cluster.HostReachedBy(name)
	}
	hosts := s.Given.Hosts()
	hostnames := hostnamesOf(s, cluster)
	switch {
	case !slices.Contains(hosts, survivor):
		return nil, hint.Add(fmt.Errorf("the survivor %s is not a host with an etcd member", words.Quote(name)), "choose from %s", victimFlagValue(hosts, hostnames))
	case len(hosts) == 1:
		return nil, hint.Add(fmt.Errorf("--victim %s leaves no victim, because the cluster has only that member", words.Quote(names[0])), "omit --victim")
	}

	var victims []string
	for _, host := range hosts {
		if host != survivor {
			victims = append(victims, hostnames[host])
		}
	}
	return victims, nil
}

// victimFlagValue returns hosts as a value of --victim.
func victimFlagValue(hosts []string, hostnames map[string]string) string {
	var names []string
	for _, host := range hosts {
		names = append(names, hostnames[host])
	}
	return strings.Join(names, ",")
}

// victimsOf returns the record of a disaster's victims, or nil for a documented scenario.
func victimsOf(s harness.Scenario, o Options) *harness.VictimsRecord {
	if !hasVictims(s) {
		return nil
	}
	return &harness.VictimsRecord{Victims: s.Victims, Choices: len(s.Choices), Varied: o.EachVictim}
}

// leaderFor returns the host that should be the leader before a disaster. It depends only on the seed, so running every victim
// set with one seed covers both the leader and a follower. Other seeds select other leaders.
func leaderFor(seed int64, hosts []string) string { return hosts[uint64(seed)%uint64(len(hosts))] }

// placementTimeout limits the transfer of leadership, which takes milliseconds on an idle machine.
const placementTimeout = 10 * time.Second

// placeLeader transfers leadership before a disaster. If that fails, the drill goes on, and records the leader that it has.
func (d *drill) placeLeader(ctx context.Context) {
	if !hasVictims(d.scenario) || len(d.plan.hosts) == 1 {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, placementTimeout)
	defer cancel()
	host := leaderFor(d.opts.Seed, d.plan.hosts)
	if err := d.site.Hosts.Client().AwaitLeader(ctx, d.site.Hosts.Present(), host); err != nil {
		d.recorder.Say(harness.WarningEvent, host, "this member did not become the leader, so the same seed may give a different verdict next time: %v", err)
	}
}

// recordLeader records the leader at the time of the fault.
func (d *drill) recordLeader(ctx context.Context) {
	if !hasVictims(d.scenario) || len(d.plan.hosts) == 1 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if leader, err := d.site.Hosts.Client().Select(ctx, d.site.Hosts.Present(), harness.Leader); err == nil {
		d.recorder.SetLeader(leader[0].Name())
	}
}
