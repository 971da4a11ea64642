package main

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
)

// withPlace puts the line of the key that causes an error of plainDrill before that error. The checks of run know no lines,
// so withPlace plans the drill again with fewer keys. If no single key is the cause, it names the disaster's line.
func (a *app) withPlace(test *cobra.Command, d planfile.Disaster, err error) error {
	at := func(place string) error { return fmt.Errorf("%s (%s): %w", place, d.Name, err) }
	errorWith := func(keys ...string) error {
		fewer := planfile.Disaster{Name: d.Name, Settings: maps.Clone(d.Settings)}
		maps.DeleteFunc(fewer.Settings, func(key string, _ planfile.Setting) bool { return !slices.Contains(keys, key) })
		return a.errorOfPlan(test, fewer)
	}
	isSame := func(other error) bool { return other != nil && other.Error() == err.Error() }

	if !isSame(errorWith("cluster", "runbook")) {
		all := slices.Sorted(maps.Keys(d.Settings))
		for _, key := range except(all, []string{"cluster", "runbook"}) {
			if isSame(errorWith("cluster", "runbook", key)) || errorWith(except(all, []string{key})...) == nil {
				return at(d.Settings[key].Place)
			}
		}
		return at(d.Place)
	}
	cluster, inPlan := d.Settings["cluster"]
	runbook := d.Settings["runbook"]
	onBuiltIn := planfile.Disaster{Name: d.Name, Settings: map[string]planfile.Setting{"runbook": runbook, "cluster": {Values: builtInClusters[:1]}}}
	switch {
	case !inPlan || len(cluster.Values) != 1:
		return at(d.Place)
	case isSame(a.errorOfPlan(test, onBuiltIn)):
		return at(runbook.Place)
	}
	if info, _ := os.Stat(cluster.Values[0]); info != nil && info.IsDir() {
		return err // it names the file in that directory
	}
	return at(cluster.Place)
}

func (a *app) errorOfPlan(test *cobra.Command, d planfile.Disaster) error {
	o, err := a.optionsOf(test, d)
	if err == nil {
		_, err = a.plainDrill(test.Context(), o, d.Name)
	}
	return err
}
