package workstation

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

// TeamRunbooks are the runbooks that the team of a game day finds on the workstation.
type TeamRunbooks []*runbook.Runbook

// directoryOf returns the directory of a runbook's project on the workstation. The first project has the same path as in a
// drill.
func (all TeamRunbooks) directoryOf(rb *runbook.Runbook) string {
	first := slices.IndexFunc(all, func(other *runbook.Runbook) bool { return other.Files.Dir == rb.Files.Dir })
	if first == 0 {
		return runbookDir
	}
	return fmt.Sprintf("%s-%d", runbookDir, first+1)
}

// Paths returns the sorted paths of the runbooks on the workstation.
func (all TeamRunbooks) Paths() (paths []string) {
	for _, rb := range all {
		paths = append(paths, path.Join(all.directoryOf(rb), rb.Name))
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// CopyTo copies the runbooks to the workstation as a drill does, replacing their certificates and keys.
func (all TeamRunbooks) CopyTo(ctx context.Context, w *Workstation) error {
	if len(all) == 0 {
		return nil
	}
	h, err := w.machine(ctx, "")
	if err != nil {
		return err
	}

	for _, rb := range all {
		here := *rb
		here.Hosts = []string{""}
		r := &runner{runbook: &here, driver: driverOf(&here, w.layout.SSHUser), workstation: w}
		if err := r.makeStandIns(ctx); err != nil {
			return err
		}
		if err := r.install(ctx, "", h); err != nil {
			return err
		}
		if _, err := output(ctx, h, "sh", "-c", mergeCopy, runbookDir, path.Join(stagingDir, path.Base(all.directoryOf(rb)))); err != nil {
			return err
		}
	}
	if _, err := output(ctx, h, "sh", "-c", mergeCopy, stagingDir, path.Dir(runbookDir)); err != nil {
		return err
	}
	_, err = output(ctx, h, append([]string{"chmod", "u+x"}, all.Paths()...)...)
	return err
}

// stagingDir collects the projects, because each is first copied to runbookDir.
const stagingDir = ownDir + "/runbooks"

// mergeCopy moves the content of one directory into another.
const mergeCopy = `mkdir -p "$1" && cp -a "$0/." "$1" && rm -r "$0"`
