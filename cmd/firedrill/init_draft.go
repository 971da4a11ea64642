package main

import (
	"errors"
	"strings"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/starter"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// draftPlan returns a plan with the starter runbooks that fit a cluster. The warnings include the reasons why others do not.
// logins are destinations of ssh that are known to work.
func draftPlan(cluster string, logins ...string) (draft planfile.Draft, warnings []string, err error) {
	draft, err = emptyDraft(cluster)
	if err != nil {
		return draft, nil, err
	}

	for _, disaster := range starter.Disasters {
		runbook, err := starterFor(draft, disaster, logins...)
		if errors.Is(err, starter.ErrNoFit) {
			warnings = append(warnings, err.Error())
			continue
		}
		if err != nil {
			return draft, nil, err
		}
		draft.Runbooks = append(draft.Runbooks, runbook)
		warnings = append(warnings, runbook.Warnings...)
	}
	return draft, warnings, nil
}

// emptyDraft returns a plan for a cluster, without runbooks.
func emptyDraft(cluster string) (planfile.Draft, error) {
	facts, err := drill.ReadCluster(drill.Options{Cluster: cluster})
	if err != nil {
		return planfile.Draft{}, err
	}
	return planfile.Draft{
		Cluster:        cluster,
		HasEtcdVersion: namesEtcdRelease(cluster),
		HasBackupJob:   facts.Job != "",
		Kubernetes:     strings.HasPrefix(facts.Job, "cronjob/"),
	}, nil
}

func starterFor(draft planfile.Draft, disaster string, logins ...string) (planfile.Runbook, error) {
	runbook, err := starter.For(drill.Options{Cluster: draft.Cluster, Kubernetes: draft.Kubernetes}, disaster, logins...)
	return planfile.Runbook{Disaster: disaster, Runbook: runbook}, err
}
