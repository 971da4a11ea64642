package cli

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// firstHost is a name that every cluster accepts.
const firstHost = "m1"

// reviewVictims adds a finding for each victim of the plan that is not a member of the cluster. An update replaces a victim
// that is only an example, as in a generated plan. Any other is the user's choice, and remains a difference.
func (a *app) reviewVictims(o diffOptions, diff *drill.ClusterDiff) {
	var places []string // disasters can inherit one key
	for _, d := range o.plan.Disasters {
		setting := d.Settings["victim"]
		var gone []string
		for _, value := range setting.Values {
			gone = append(gone, hostList(value)...)
		}
		gone = slices.DeleteFunc(gone, func(name string) bool { return name == eachVictim || a.acceptsVictim(o, d, name) })
		if len(gone) == 0 || slices.Contains(places, setting.Place) || !a.acceptsVictim(o, d, firstHost) {
			continue
		}
		places = append(places, setting.Place)

		f := drill.DiffFinding{Text: fmt.Sprintf("%s: the cluster has no victim %s", setting.Place, words.And(gone))}
		if o.diff.Update && handlesAnyVictim(o.plan, d) {
			victim := cmp.Or(a.victimName(o, d, plannedVictims[d.Name]), a.victimName(o, d, firstHost))
			err := o.plan.ReplaceValue(d, "victim", victim)
			if err == nil {
				f.Text += ", so it is now " + victim
				diff.Updated = append(diff.Updated, f)
				continue
			}
			a.console.WarnOnce(err.Error())
		}
		f.Advice = "name a current member in the plan; m1, m2 and so on stay valid when a host is replaced"
		diff.Differences = append(diff.Differences, f)
	}
}

func (a *app) acceptsVictim(o diffOptions, d planfile.Disaster, victim string) bool {
	_, err := a.hostnamesWithVictim(o, d, victim)
	return err == nil
}

// victimName returns the user's name of a host such as m1, or "" if that host cannot be the disaster's victim.
func (a *app) victimName(o diffOptions, d planfile.Disaster, host string) string {
	hostnames, _ := a.hostnamesWithVictim(o, d, host) // nil after an error
	return hostnames[host]
}

// hostnamesWithVictim maps the drill's host names to the user's. It returns an error if the disaster cannot have this victim.
func (a *app) hostnamesWithVictim(o diffOptions, d planfile.Disaster, victim string) (map[string]string, error) {
	sc, err := a.named(d.Name)
	if err != nil {
		return nil, err
	}
	draft, err := emptyDraft(o.diff.Dir, nil)
	if err != nil {
		return nil, err
	}
	options := optionsOfDraft(draft)
	options.Victims = []string{victim}
	_, hostnames, err := drill.VictimChoices(sc, options)
	return hostnames, err
}
