package cli

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/generate"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
)

// useStarter uses the generated starter runbook for a disaster that has no runbook, if the cluster supports one. The runbook is
// shown to the facilitator, and runs as the comparison. The team does not get the runbook, because they would not have it in
// production. The returned function deletes the runbook's file.
func (a *app) useStarter(team batch.Job, documented *batch.Job) (remove func()) {
	hasStarter := documented.Options.Cluster != "" && slices.Contains(starter.Disasters, documented.Scenario.Name)
	replacement := drill.ReplacementOf(documented.Scenario, documented.Options)
	isPlanned := slices.Contains(generate.PlannedReplacements[documented.Scenario.Name], replacement)
	suitsStarter := isPlanned || replacement == "" || replacement == harness.ReplacementPrepared
	if !hasStarter || !suitsStarter || !lacksRecovery(*documented) {
		return func() {}
	}

	dir, err := os.MkdirTemp("", "firedrill-starter-")
	if err == nil {
		err = a.adoptStarter(dir, team, documented)
	}
	if err != nil { // shown only to the facilitator, because the error may reveal the scenario
		team.Options.GameDay.Book = []string{"No comparison will run, because there is no starter runbook: " + err.Error()}
	}
	return func() { _ = os.RemoveAll(dir) }
}

// adoptStarter writes the starter runbook into dir and, if the runbook passes validation, updates both jobs to use it.
func (a *app) adoptStarter(dir string, team batch.Job, documented *batch.Job) error {
	runbook, err := generate.Starter(documented.Options, documented.Scenario.Name)
	if err != nil {
		return err
	}
	path := filepath.Join(dir, "starter-"+runbook.File)
	if err := os.WriteFile(path, []byte(runbook.Script), 0o700); err != nil {
		return err
	}

	victims, err := victimsOf(team)
	if err != nil {
		return err
	}
	job, err := a.runbookJob(generate.StarterDisaster(documented.Scenario.Name, path, runbook), documented.Options, victims)
	if err != nil {
		return err
	}
	job.Options.RunbookName = filepath.Base(path) // the directory differs each time
	if err := a.validate(job.Scenario, job.Options); err != nil {
		return err
	}
	steps, err := facilitatorSteps(drill.TeamRunbook{Path: path, Options: job.Options.Runbook})
	if err != nil {
		return err
	}

	*documented = job
	team.Options.GameDay.Book = steps
	return nil
}

// victimsOf returns the hosts that a job's disaster affects: the explicit victims, or else the disaster's default victims.
func victimsOf(j batch.Job) ([]string, error) {
	if j.Options.Victims != nil {
		return j.Options.Victims, nil
	}
	_, hostnames, err := drill.VictimChoices(j.Scenario, j.Options)
	if err != nil {
		return nil, err
	}

	var victims []string
	for _, host := range j.Scenario.WithMembers(len(hostnames)).WithVictims(harness.Victims{}).Victims.Hosts {
		victims = append(victims, hostnames[host])
	}
	return victims, nil
}
