package preview

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/reports"
)

// checkMisplacedSettings warns of cluster.yaml files that a drill would not read, because their directory or their name is
// slightly wrong.
func (r *review) checkMisplacedSettings(rb *runbook.Runbook) {
	c := r.cluster
	w := reports.PlanWarning{Kind: "misplaced", Problem: "the drill does not read",
		Hint: "cluster.yaml is read only from a cluster's directory, and " + c.Name + " is built in"}
	dirs := []string{"."}
	if !slices.Contains(layout.Builtins, c.Name) {
		w.Hint = "move its keys to " + filepath.Join(c.Name, "cluster.yaml")
		if c.SettingsFile != "" {
			w.Hint = "move its keys to " + filepath.Join(c.Name, c.SettingsFile)
		}
		dirs = append(dirs, c.Name, filepath.Join(c.Name, ".."), filepath.Join(c.Name, "all"))
		for _, m := range c.Hosts() {
			dirs = append(dirs, filepath.Join(c.Name, m.Hostname))
		}
		dirs = append(dirs, upToWorkingDir(c.Name)...)
	}
	if rb != nil {
		dirs = append(dirs, upToWorkingDir(rb.Files.Dir)...)
	}
	seen := map[string]bool{}
	if read, err := userdir.Resolve(filepath.Join(c.Name, c.SettingsFile)); err == nil {
		seen[read] = true
	}
	for _, dir := range dirs {
		entries, _ := os.ReadDir(dir) // a node's directory is optional
		for _, entry := range entries {
			name := filepath.Join(dir, entry.Name())
			if lower := strings.ToLower(entry.Name()); lower != "cluster.yaml" && lower != "cluster.yml" {
				continue
			}
			if resolved, _ := userdir.Resolve(name); !seen[resolved] && layout.HasSettings(name) {
				seen[resolved] = true
				r.warn(w, name, "")
			}
		}
	}
}

// upToWorkingDir returns dir and those of its parents that are under the working directory. The plan file is in one of them.
func upToWorkingDir(dir string) (dirs []string) {
	working, _ := userdir.Resolve(".")
	resolved, _ := userdir.Resolve(dir)
	for at, _ := filepath.Rel(working, resolved); filepath.IsLocal(at) && at != "."; at = filepath.Dir(at) {
		dirs = append(dirs, at)
	}
	return dirs
}
