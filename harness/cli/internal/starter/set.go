package starter

import (
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// Outcome says what an update has done.
type Outcome struct {
	Changes  []string // a line for each file
	Kept     []string // the scripts that have edits, and need no update
	Warnings []string
	Problems []string // what is left for the user to do
}

// Renewal is a new text for a generated file that is no runbook.
type Renewal = struct {
	Path, Text   string
	Conflict     string // why the file must stay, and get the text in a file next to it; "": it is replaced
	MayHaveEdits bool   // the file needs a backup
}

// Review says how one of the user's runbooks relates to a cluster.
type Review struct {
	IsStarter     bool
	Refusal       error // why the script does not support the cluster
	HasOtherFacts bool
}

// Set is all starter runbooks of a cluster. It wraps a type that is internal to the harness, which documents the functions.
type Set struct {
	Files  map[string]string
	Update func(paths []string) (Outcome, error)
	Renew  func([]Renewal) (Outcome, error)
	Review func(path string, haveChanged bool) Review
}

// Load returns the starter runbooks for the cluster of the options.
func Load(o drill.Options) (Set, error) {
	cluster, err := drill.ReadCluster(o)
	if err != nil {
		return Set{}, err
	}
	set, err := cluster.Starters(recovery.StarterTemplates())
	if err != nil {
		return Set{}, err
	}
	return Set{
		Files: set.Files(),
		Update: func(paths []string) (Outcome, error) {
			outcome, err := set.Update(paths)
			return Outcome(outcome), err
		},
		Renew: func(renewals []Renewal) (Outcome, error) {
			outcome, err := set.Renew(renewals)
			return Outcome(outcome), err
		},
		Review: func(path string, haveChanged bool) Review { return Review(set.Review(path, haveChanged)) },
	}, nil
}
