package drill

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

const (
	victimPlaceholder   = "{victim}"
	survivorPlaceholder = "{survivor}"
)

// asHosts reduces the address and ID placeholders to host name placeholders, for an option that takes a host name. In other
// options the running drill expands them, because only it knows addresses and IDs.
var asHosts = strings.NewReplacer(runbook.VictimAddress, victimPlaceholder, runbook.VictimID, victimPlaceholder, runbook.SurvivorAddress, survivorPlaceholder)

// WithVictims returns a copy in which these host names replace {victim} and {survivor}. Several victims are separated by commas
// in On, and by spaces elsewhere. A drill of a disaster does this itself.
func (o RunbookOptions) WithVictims(victims []string, survivor string) (_ RunbookOptions, err error) {
	expand := func(text, separator string) string {
		if survivor == "" && strings.Contains(text, survivorPlaceholder) {
			err = hint.Add(fmt.Errorf("%s has no value, because the disaster affects all hosts equally", survivorPlaceholder),
				"replace the placeholder with a host name")
		}
		return strings.NewReplacer(victimPlaceholder, strings.Join(victims, separator), survivorPlaceholder, survivor).Replace(text)
	}

	for _, list := range []*[]string{&o.Args, &o.Input, &o.Env} {
		*list = slices.Clone(*list)
		for i, text := range *list {
			(*list)[i] = expand(text, " ")
		}
	}
	if set := o.Set; set != nil {
		o.Set = map[string]string{}
		for name, value := range set {
			o.Set[expand(name, " ")] = expand(value, " ")
		}
	}
	o.Workdir = expand(o.Workdir, " ")
	o.On = expand(asHosts.Replace(o.On), ",")
	return o, err
}

// withVictimNames returns the runbook's options for the hosts that the disaster affects.
func (p *plan) withVictimNames(o Options) (RunbookOptions, error) {
	if r := o.Runbook; !hasVictims(p.scenario) {
		text := fmt.Sprint(r.Args, r.Input, r.Env, r.Set, r.Workdir, r.On)
		if strings.Contains(text, victimPlaceholder) || strings.Contains(text, survivorPlaceholder) {
			return r, hint.Add(fmt.Errorf("%s and %s have no value in the scenario %s", victimPlaceholder, survivorPlaceholder, p.scenario.Name),
				"write the names of the hosts")
		}
		return r, nil
	}
	hostnames := hostnamesOf(p.scenario, p.layout)
	var victims []string
	for _, host := range p.scenario.Victims.Hosts {
		victims = append(victims, hostnames[host])
	}
	expanded, err := o.Runbook.WithVictims(victims, hostnames[p.scenario.Victims.Survivor])
	return expanded, hint.ForOptions(err, "victim")
}
