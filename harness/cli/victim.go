package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// victimFlag adds --victim. more continues its description.
func (o *drillFlags) victimFlag(c *cobra.Command, more string, values ...string) {
	c.Flags().StringArrayVar(&o.victims, "victim", nil, "inject the fault on these `hosts`, such as m4,m5, "+option.AllButPrefix+"m2 or \""+option.AllVictims+"\""+more+" (default: set by the disaster)")
	usage.Complete(c, "victim", append(values, option.AllVictims, "m1", "m2", "m3")...)
}

// victimNames returns the words of --victim.
func (o *drillFlags) victimNames() []string { return hostList(strings.Join(o.victims, ",")) }

func (o *drillFlags) variesVictims() bool { return slices.Contains(o.victimNames(), option.EachVictim) }

// choosesAllHosts reports whether --victim selects the choice without a survivor, of a disaster that has others.
func (o *drillFlags) choosesAllHosts(sc harness.Scenario) bool {
	options := o.drill
	options.Victims = o.victimNames()
	choices, _, err := drill.VictimChoices(sc, options)
	return err == nil && choices[0].Survivor == "" && choices[0].Subject != ""
}

// mentionOtherVictims says so if a disaster affects more hosts than --victim names, because the drill's title may then name none
// of them.
func (a *app) mentionOtherVictims(r request, j batch.Job) {
	named := r.options.victimNames()
	isComplete := len(named) == 0 || len(named) >= len(j.Options.Victims) || j.Options.EachVictim || strings.HasPrefix(named[0], option.AllButPrefix)
	if !isComplete {
		a.sayProgress("%s cannot affect only %s, so its victims are %s", r.scenario.Name, words.And(named), words.And(j.Options.Victims))
	}
}

// hostList splits a list of hosts at spaces and commas.
func hostList(text string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return c == ' ' || c == ',' })
}

// aim holds the drill options and the runbook for one choice of victims and replacement.
type aim struct {
	drill   drill.Options
	runbook ownRunbook
}

// aims returns one aim for each kind of --replacement and each choice of victims.
func (o *drillFlags) aims(sc harness.Scenario) (aims []aim, err error) {
	kinds, err := o.replacementKinds()
	if err != nil {
		return nil, err
	}
	byVictims, err := o.aimsByVictims(sc)
	if err != nil {
		return nil, err
	}
	for _, kind := range kinds {
		for _, aim := range byVictims {
			aim.drill.Replacement = kind
			aims = append(aims, aim)
		}
	}
	return aims, nil
}

// aimsByVictims returns one aim for each choice of victims that --victim asks for. Without that flag, the disaster chooses.
func (o *drillFlags) aimsByVictims(sc harness.Scenario) (aims []aim, err error) {
	names := o.victimNames()
	options := o.drill
	switch {
	case o.victims == nil && !o.runbook.namesVictims():
		return []aim{{drill: o.drill, runbook: o.runbook}}, nil
	case o.victims == nil:
	case len(names) == 0:
		return nil, option.Refuse(hint.Add(errors.New("--victim contains no host name"), "pass %s, or a host such as m1", option.EachVictim), "victim")
	case !o.variesVictims():
		options.Victims = names
	case len(names) > 1:
		return nil, option.Refuse(hint.Add(fmt.Errorf("--victim %s cannot be combined with host names", option.EachVictim), "pass one or the other"), "victim")
	default:
		options.EachVictim = true
	}
	choices, hostnames, err := drill.VictimChoices(sc, options)
	if o.victims == nil {
		if !sc.NeedsRecovery {
			return nil, hint.Add(fmt.Errorf("%s and %s have no value in the documented scenario %s", option.VictimPlaceholder, option.SurvivorPlaceholder, sc.Name),
				"write the names of the hosts")
		}
		if err != nil {
			return nil, err
		}
		choices = []harness.Victims{sc.WithMembers(len(hostnames)).Victims}
	}
	for _, v := range choices {
		options.Victims = nil
		for _, host := range v.Hosts {
			options.Victims = append(options.Victims, hostnames[host])
		}
		runbook, err := o.runbook.filledIn(v, options.Victims, hostnames[v.Survivor])
		if err != nil {
			return nil, option.Refuse(fmt.Errorf("%s: %w", sc.Name, err), "victim")
		}
		if slices.Contains(names, option.AllVictims) && len(v.Hosts) == len(hostnames) {
			options.Victims = names // the name of a single member would select its ordinary loss
		}
		if o.victims == nil {
			options.Victims = nil // the drill keeps its name
		}
		aims = append(aims, aim{drill: options, runbook: runbook})
	}
	return aims, err
}

// filledIn returns a copy of the runbook with {victim} and {survivor} expanded. victims and survivor are the names that the
// hosts in v have in the user's cluster.
func (r *ownRunbook) filledIn(v harness.Victims, victims []string, survivor string) (_ ownRunbook, err error) {
	fill := func(o drill.RunbookOptions, victims []string, survivor string) drill.RunbookOptions {
		if err == nil {
			o, err = o.WithVictims(victims, survivor)
		}
		return o
	}
	filled := *r
	filled.run = fill(r.run, victims, survivor)
	// These flags are expanded like arguments.
	for _, list := range []*[]string{&filled.set, &filled.expect.Settings} {
		*list = fill(drill.RunbookOptions{Args: *list}, victims, survivor).Args
	}
	// These take hosts, like --on. Checks use the drill's internal host names (m1, m2, ...).
	for _, text := range []*string{&filled.members, &filled.expect.Loss} {
		*text = fill(drill.RunbookOptions{On: *text}, v.Hosts, v.Survivor).On
	}
	return filled, err
}

// namesVictims reports whether one of the runbook's flags has a placeholder that filledIn expands.
func (r *ownRunbook) namesVictims() bool {
	single := []string{r.run.On, r.run.Workdir, r.members, r.expect.Loss}
	text := strings.Join(slices.Concat(r.run.Args, r.run.Input, r.run.Env, r.set, r.expect.Settings, single), " ")
	return strings.Contains(text, option.VictimPlaceholder) || strings.Contains(text, option.SurvivorPlaceholder)
}
