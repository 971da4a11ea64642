package generate

import (
	"maps"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// Generator drafts and updates plans.
type Generator struct {
	Cache    *memo.Cache // is emptied when the generator changes the cluster's files
	Scenario func(name string) (harness.Scenario, error)
	// Jobs returns the drills of a plan's entry, one for each choice of victims.
	Jobs     func(d planfile.Disaster, shared drill.Options, victims []string) ([]batch.Job, error)
	Validate func(harness.Scenario, drill.Options) error
}

// Starter returns the starter runbook of a disaster, for the cluster of the options.
func Starter(o drill.Options, disaster string) (starter.Runbook, error) {
	cluster, err := drill.ReadCluster(o)
	if err != nil {
		return starter.Runbook{}, err
	}
	return starter.Generate(recovery.StarterTemplates(), cluster, disaster)
}

// Starters returns all starter runbooks for the cluster of the options.
func Starters(o drill.Options) (*starter.Set, error) {
	cluster, err := drill.ReadCluster(o)
	if err != nil {
		return nil, err
	}
	return starter.NewSet(recovery.StarterTemplates(), cluster)
}

// StarterDisaster returns the entry that a plan would have for a starter runbook.
func StarterDisaster(name, path string, runbook starter.Runbook) planfile.Disaster {
	settings := planfile.Settings{
		"runbook":     {Values: []string{path}},
		"arg":         {Values: runbook.Args},
		"input":       {Values: runbook.Input},
		"env":         {Values: runbook.Env},
		"expect-loss": {Values: strings.Fields(runbook.ExpectLoss)},
	}
	maps.DeleteFunc(settings, func(_ string, s planfile.Setting) bool { return len(s.Values) == 0 })
	return planfile.Disaster{Name: name, Place: "the starter runbook", Settings: settings}
}

// FilesOfCluster returns the paths of the files that firedrill reads in a cluster's directory. The cache may be nil.
func FilesOfCluster(cluster string, cache *memo.Cache) []string {
	const recordOfImport = ".imported.json"        // it has no checksum
	_, sums, _ := layout.Checksums(cache, cluster) // a drill reports an unreadable directory
	return PathsIn(cluster, append(sums.Names(), recordOfImport))
}

// PathsIn puts a directory in front of each name.
func PathsIn(dir string, names []string) (paths []string) {
	for _, name := range names {
		paths = append(paths, filepath.Join(dir, name))
	}
	return paths
}
