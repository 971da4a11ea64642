package cli

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/starter"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// draftPlan returns a plan with the starter runbooks that support the cluster. The warnings also explain why any runbook was
// omitted.
func (a *app) draftPlan(cluster string) (draft planfile.Draft, warnings []string, err error) {
	draft, err = emptyDraft(cluster, a.cache)
	if err != nil {
		return draft, nil, err
	}

	draft.StarterFiles, err = starter.Files(optionsOfDraft(draft).WithCache(a.cache))
	if err != nil {
		return draft, nil, err
	}
	for _, disaster := range starter.Disasters {
		runbook, err := a.starterFor(draft, disaster)
		if errors.Is(err, starter.ErrNoFit) {
			warnings = append(warnings, err.Error())
			reason, _ := hint.Cut(err.Error())
			draft.Omitted = append(draft.Omitted, planfile.Omission{Disaster: disaster, Reason: reason})
			continue
		}
		if err != nil {
			return draft, nil, err
		}
		draft.Replacement = runbook.ClusterReplacement
		if err := a.chooseDrills(draft, &runbook); err != nil {
			return draft, nil, err
		}
		draft.Runbooks = append(draft.Runbooks, runbook)
		warnings = append(warnings, runbook.Warnings...)
	}
	return draft, warnings, nil
}

// checkRunbooksAbsent returns an error if a directory has a file with the path of a starter runbook.
func (a *app) checkRunbooksAbsent(dir *planfile.Directory) error {
	example, _, err := a.draftPlan(planfile.ExampleCluster)
	if err != nil {
		return err
	}
	return dir.CheckAbsent(slices.Sorted(maps.Keys(example.RunbookFiles()))...)
}

// emptyDraft returns a plan for a cluster, without runbooks.
func emptyDraft(cluster string, cache *drill.InputCache) (planfile.Draft, error) {
	facts, err := drill.ReadCluster(drill.Options{Cluster: cluster}.WithCache(cache))
	if err != nil {
		return planfile.Draft{}, err
	}
	return planfile.Draft{
		Cluster:        cluster,
		HasEtcdVersion: namesEtcdRelease(cluster, cache),
		HasSize:        facts.DatabaseBytes > 0,
		HasBackupJob:   facts.Job != "",
		Kubernetes:     strings.HasPrefix(facts.Job, "cronjob/"),
	}, nil
}

func (a *app) starterFor(draft planfile.Draft, disaster string) (planfile.Runbook, error) {
	runbook, err := starter.For(optionsOfDraft(draft).WithCache(a.cache), disaster)
	return planfile.Runbook{Disaster: disaster, Runbook: runbook}, err
}

func optionsOfDraft(draft planfile.Draft) drill.Options {
	return drill.Options{Cluster: draft.Cluster, Kubernetes: draft.Kubernetes}
}
