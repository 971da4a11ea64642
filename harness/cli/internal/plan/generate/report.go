package generate

import (
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
)

// Report says what an update has done, and what it leaves to the user.
type Report struct {
	starter.Outcome
	Notes  []string // on the files that were left alone
	Advice []string // paragraphs
	Files  []string // those for the repository; some may not exist
}

func (r *Report) add(outcome starter.Outcome) {
	r.Changes = append(r.Changes, outcome.Changes...)
	r.Kept = append(r.Kept, outcome.Kept...)
	r.Warnings = append(r.Warnings, outcome.Warnings...)
	r.Problems = append(r.Problems, outcome.Problems...)
}

// UpdateRunbooks updates the starter runbooks at these paths.
func (r *Report) UpdateRunbooks(set *starter.Set, cluster string, paths []string) error {
	outcome, err := set.Update(paths)
	r.add(outcome)
	r.Files = slices.Concat(r.Files, paths, FilesOfCluster(cluster, nil))
	if err != nil {
		return err
	}

	for _, dir := range paths {
		if target, err := filepath.EvalSymlinks(dir); err == nil { // the library is next to the script itself
			dir = target
		}
		if info, err := os.Stat(dir); err != nil || !info.IsDir() {
			dir = filepath.Dir(dir)
		}
		r.Files = append(r.Files, PathsIn(dir, slices.Collect(maps.Keys(set.Files())))...)
		if err := r.addGitFiles(planfile.ProtectRunbooks(dir)); err != nil {
			return err
		}
	}
	return nil
}

func (r *Report) addGitFiles(changed []string, err error) error {
	for _, file := range changed {
		r.Changes = append(r.Changes, "added rules for Git to "+planfile.FromWorkingDir(file))
	}
	r.Files = append(r.Files, changed...)
	return err
}
