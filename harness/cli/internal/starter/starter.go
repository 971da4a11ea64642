package starter

import (
	"errors"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// Disasters are those that have a starter runbook.
var Disasters = []string{"data-lost", "quorum-lost", "member-lost", "member-corrupt", "member-unstartable", "quota-exceeded", "prefix-deleted"}

// ErrNoFit matches the error for a disaster or a cluster that has no starter runbook.
var ErrNoFit = errors.ErrUnsupported

// Runbook is a self-contained script for the workstation, and the keys with which a plan tests it.
type Runbook struct {
	File, Script     string
	Args, Input, Env []string
	ExpectLoss       string
	AcceptHazards    []string
	Warnings         []string // whole sentences, which the script prints too

	ClusterReplacement harness.Replacement // the choice in cluster.yaml; "": the default
	RejoinsAtBoot      bool                // a member without data would join the others under its old ID
}

// For returns the runbook for the cluster of the options. It starts nothing.
func For(o drill.Options, disaster string) (Runbook, error) {
	cluster, err := drill.ReadCluster(o)
	if err != nil {
		return Runbook{}, err
	}
	runbook, err := cluster.StarterRunbook(recovery.StarterTemplates(), disaster)
	if o.Kubernetes && runbook.File == "restore.sh" {
		// No restore can keep the Kubernetes objects that changed after its snapshot.
		runbook.AcceptHazards = append(runbook.AcceptHazards, "objects-kept")
	}
	return Runbook(runbook), err
}

// Files returns the scripts that support the cluster of the options, their library and facts.bash. The keys are paths from the
// scripts' directory.
func Files(o drill.Options) (map[string]string, error) {
	set, err := Load(o)
	return set.Files, err
}
