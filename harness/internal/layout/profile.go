package layout

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// profileFile matches the files that a login reads: see INVOCATION in bash(1), and pam_env(8).
var profileFile = lazyregexp.New(`^/etc/(environment|profile|profile\.d/[^/]+\.sh|bash\.bashrc)$|^/(root|home/[^/]+)/\.(profile|bashrc|bash_(profile|login|aliases))$`)

// ProfileVariables returns the names of the variables that a login profile sets on any machine.
func (c *Cluster) ProfileVariables() (names []string) {
	files := slices.Clone(c.Workstation.Files)
	for _, m := range c.Hosts() {
		files = append(files, m.Files...)
	}
	for _, f := range files {
		if profileFile.MatchString(f.Path) {
			set, _ := shellscan.Assigned(f.text())
			names = append(names, set...)
		}
	}
	return names
}
