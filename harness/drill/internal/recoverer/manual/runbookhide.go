package manual

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
)

// hide makes the evidence directory appear empty to the runbook. If the operating system does not allow that, it warns, before
// the fault, about the variables and directories through which the runbook could find the evidence.
func (r *runbook) hide(ctx context.Context) {
	dir := resolvedDir(r.recorder.Dir)
	why := operator.Hides(ctx, dir)
	if why == nil {
		r.hidden = dir
		return
	}
	if ways := r.pathsToEvidence(os.Environ()); len(ways) > 0 {
		r.recorder.Say(harness.WarningEvent, "", "the evidence cannot be hidden here (%v), and the runbook can find it through: %s; "+
			"pass --out DIR to store it elsewhere",
			why, strings.Join(ways, ", "))
	}
}

// resolvedDir returns the absolute path of a directory, with symbolic links resolved.
func resolvedDir(dir string) string {
	if absolute, err := filepath.Abs(dir); err == nil {
		dir = absolute
	}
	return resolved(dir)
}

// withoutPathsTo removes the variables that name a directory containing the evidence, as CI_PROJECT_DIR and GITHUB_WORKSPACE do
// by default. It keeps HOME and TMPDIR, which are unspecific and which programs need.
func withoutPathsTo(evidence string, env []string) []string {
	evidence = resolvedDir(evidence)
	return slices.DeleteFunc(slices.Clone(env), func(entry string) bool {
		name, value, _ := strings.Cut(entry, "=")
		return name != "HOME" && name != "TMPDIR" && holds(value, evidence)
	})
}

// pathsToEvidence returns the directories and variables that still lead the program to the evidence.
func (r *runbook) pathsToEvidence(env []string) (ways []string) {
	evidence := resolvedDir(r.recorder.Dir)
	for _, step := range r.procedure.Steps {
		own, ok := step.Do.(harness.Executable)
		if !ok {
			continue
		}
		work, err := os.Getwd()
		switch programDir := filepath.Dir(own.Path); {
		case holds(programDir, evidence) || holds(filepath.Dir(resolved(own.Path)), evidence):
			ways = append(ways, "the runbook's directory")
		case err == nil && holds(work, evidence) && holds(work, resolved(own.Path)):
			ways = append(ways, "firedrill's working directory, which also contains the runbook")
		}
	}
	for _, entry := range withoutPathsTo(r.recorder.Dir, env) {
		name, value, _ := strings.Cut(entry, "=")
		if slices.ContainsFunc(filepath.SplitList(value), func(dir string) bool { return holds(dir, evidence) }) {
			ways = append(ways, name)
		}
	}
	return ways
}

// holds reports whether file is under dir, at any depth. The root directory does not count, because it reveals nothing.
func holds(dir, file string) bool {
	if !filepath.IsAbs(dir) {
		return false
	}
	below, err := filepath.Rel(resolved(dir), file)
	return err == nil && filepath.IsLocal(below) && resolved(dir) != "/"
}

// resolved returns a path without links, as far as they can be resolved.
func resolved(path string) string {
	if to, err := filepath.EvalSymlinks(path); err == nil {
		return to
	}
	return filepath.Clean(path)
}
