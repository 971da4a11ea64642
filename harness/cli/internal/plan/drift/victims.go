package drift

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/generate"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Review examines a plan after a comparison of its cluster directory with the nodes.
type Review struct {
	Plan   planfile.Plan // zero unless it uses the directory
	Dir    string
	Update bool // the directory was to be updated, so the plan may be edited too

	Scenario func(name string) (harness.Scenario, error)
	Warn     func(text string)
}

// firstHost is a name that every cluster accepts.
const firstHost = "m1"

// Victims adds a finding for each victim of the plan that is not a member of the cluster. An update replaces a victim
// that is only an example, as in a generated plan. Any other is the user's choice, and remains a difference.
func (r Review) Victims(diff *clusterimport.Report) {
	var places []string // disasters can inherit one key
	for _, d := range r.Plan.Disasters {
		setting := d.Settings["victim"]
		gone := slices.DeleteFunc(d.Settings.List("victim"), func(name string) bool { return name == option.EachVictim || r.acceptsVictim(d, name) })
		if len(gone) == 0 || slices.Contains(places, setting.Place) || !r.acceptsVictim(d, firstHost) {
			continue
		}
		places = append(places, setting.Place)

		f := clusterimport.Finding{Text: fmt.Sprintf("%s: the cluster has no victim %s", setting.Place, words.And(gone))}
		if r.Update && r.Plan.HandlesAnyVictim(d) {
			victim := cmp.Or(r.victimName(d, generate.PlannedVictims[d.Name]), r.victimName(d, firstHost))
			err := r.Plan.ReplaceValue(d, "victim", victim)
			if err == nil {
				f.Text += ", so it is now " + victim
				diff.Updated = append(diff.Updated, f)
				continue
			}
			r.Warn(err.Error())
		}
		f.Advice = "name a current member in the plan; m1, m2 and so on stay valid when a host is replaced"
		diff.Differences = append(diff.Differences, f)
	}
}

func (r Review) acceptsVictim(d planfile.Disaster, victim string) bool {
	_, err := r.hostnamesWithVictim(d, victim)
	return err == nil
}

// victimName returns the user's name of a host such as m1, or "" if that host cannot be the disaster's victim.
func (r Review) victimName(d planfile.Disaster, host string) string {
	hostnames, _ := r.hostnamesWithVictim(d, host) // nil after an error
	return generate.WithHostname(host, hostnames)
}

// hostnamesWithVictim maps the drill's host names to the user's. It returns an error if the disaster cannot have this victim.
func (r Review) hostnamesWithVictim(d planfile.Disaster, victim string) (map[string]string, error) {
	sc, err := r.Scenario(d.Name)
	if err != nil {
		return nil, err
	}
	draft, err := generate.Generator{}.EmptyDraft(r.Dir)
	if err != nil {
		return nil, err
	}
	options := drill.Options{Cluster: r.Dir, Kubernetes: draft.Kubernetes, Victims: []string{victim}}
	_, hostnames, err := drill.VictimChoices(sc, options)
	return hostnames, err
}
