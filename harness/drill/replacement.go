package drill

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// LosesHosts reports whether a scenario is a disaster that destroys hosts, so that Options.Replacement applies to it.
func LosesHosts(s harness.Scenario) bool {
	return hasVictims(s) && slices.ContainsFunc(s.Break, isLossOfHosts)
}

// ReplacementOf returns what becomes of the hosts that a disaster destroys, by the options or else by the cluster's files. It returns
// "" if no system container is destroyed, or if the cluster is invalid. It starts nothing.
func ReplacementOf(s harness.Scenario, o Options) harness.Replacement {
	if !LosesHosts(s) {
		return ""
	}
	if o.Replacement != "" {
		return o.Replacement
	}
	cluster, err := viewLayout(s, o)
	if err != nil || cluster == nil {
		return ""
	}
	s, _ = resized(s, o, cluster) // the drill reports invalid victims itself
	return cmp.Or(requestedReplacement(s, o), cluster.Replacement)
}

func isLossOfHosts(f harness.Fault) bool {
	_, is := f.(fault.LoseHost)
	return is
}

// chooseReplacement decides what becomes of the hosts that the disaster destroys.
func (p *plan) chooseReplacement(o Options) error {
	if err := o.Replacement.Validate(); err != nil {
		return err
	}
	if err := p.checkTotalLoss(); err != nil {
		return err
	}
	if p.layout == nil { // checkRules refuses the option
		return nil
	}
	if !LosesHosts(p.scenario) || !p.kind.manual {
		if o.Replacement != "" {
			return hint.Add(errors.New("a replacement cannot be chosen, because the scenario is not a disaster that destroys hosts"),
				"use it with member-lost or quorum-lost")
		}
		return nil
	}

	p.layout.TotalLoss = isTotalLoss(p.scenario)
	if err := p.layout.Lose(p.scenario.Victims.Hosts, requestedReplacement(p.scenario, o)); err != nil {
		return err
	}
	p.replacement = &harness.ReplacementRecord{Kind: p.layout.Replacement, Lost: p.layout.Lost}
	if c := p.layout.Members[0].Container; c != nil && p.replaces(harness.ReplacementPrepared) {
		p.replacement.NoContainers = c.EmptyReplacement
	}
	for _, lost := range p.layout.Lost {
		if successor := p.layout.Successor(lost); successor != "" {
			p.replacement.Hosts = append(p.replacement.Hosts, successor)
		}
	}
	if p.replaces(harness.ReplacementNone) {
		return p.keepLostHostsAway()
	}
	return nil
}

// replaces reports whether the disaster destroys hosts, and they get this kind of replacement.
func (p *plan) replaces(kind harness.Replacement) bool {
	return p.replacement != nil && p.replacement.Kind == kind
}

// hostsAfterLoss returns the hosts on which the recovery can run etcd.
func (p *plan) hostsAfterLoss() []string {
	if p.replacement == nil {
		return p.hosts
	}
	return p.layout.HostsAfterLoss()
}

// keepLostHostsAway makes the disaster power its victims off instead of destroying them, so that they can return with their disks.
func (p *plan) keepLostHostsAway() error {
	if p.layout.TotalLoss {
		return hint.Add(errors.New("the hosts cannot all stay away, because none would be left for the recovery"), "choose another replacement, such as empty")
	}
	if len(p.hostsAfterLoss()) == 0 {
		return hint.Add(errors.New("the only host cannot stay away, because no host would be left for the recovery"), "choose another replacement, such as new")
	}
	for _, app := range p.applications() {
		if p.layout.Successor(p.layout.HostNamed(app.Host)) == "" && app.Host != "" {
			return hint.Add(fmt.Errorf("%s cannot stay away, because the check of the application %s runs there", app.Host, app.Name),
				"choose another victim, or check the application on another host")
		}
	}

	s := &p.scenario
	lost := harness.Hosts(p.replacement.Lost...)
	s.Summary = "the power of " + words.And(p.replacement.Lost) + " fails, and stays off until the recovery has ended"
	s.Break = slices.Clone(s.Break)
	s.Break[slices.IndexFunc(s.Break, isLossOfHosts)] = fault.PowerOff{Who: lost}
	return nil
}

// withReplacements returns the value of --on with the replacements in the place of their placeholders.
func (p *plan) withReplacements(on string) (string, error) {
	if !namesReplacement(on) || p.replacement == nil {
		return on, nil
	}
	hosts := strings.Join(p.replacement.Hosts, ",")
	if hosts == "" {
		return "", hint.ForOptions(hint.Add(fmt.Errorf("%s in --on has no value, because the lost hosts stay away", on), "pass a host that is left"), "on", "replacement")
	}
	return strings.NewReplacer(runbook.Replacement, hosts, runbook.ReplacementAddress, hosts).Replace(on), nil
}

// namesReplacement reports whether a text has a placeholder for a replacement.
func namesReplacement(text string) bool {
	return strings.Contains(text, runbook.Replacement) || strings.Contains(text, runbook.ReplacementAddress)
}

// checkHostsOfRunbook refuses a runbook that runs on a host that does not exist after the disaster.
func (p *plan) checkHostsOfRunbook() error {
	if p.replacement == nil || p.runbook == nil {
		return nil
	}
	for _, m := range p.layout.Members {
		if slices.Contains(p.runbook.Hosts, m.Host) && p.layout.Successor(m.Host) != m.Host {
			err := fmt.Errorf("the runbook cannot run on %s, because that host is lost, and its replacement is %q", m.Hostname, p.replacement.Kind)
			return hint.ForOptions(hint.Add(err, "choose another host; in --on, %s stands for a machine with a new name", runbook.Replacement), "on", "replacement")
		}
	}
	return nil
}
