package layout

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// profileFile matches the files that a login reads: see INVOCATION in bash(1), and pam_env(8).
var profileFile = lazyregexp.New(`^/etc/(environment|profile|profile\.d/[^/]+\.sh|bash\.bashrc)$|^/(root|home/[^/]+)/\.(profile|bashrc|bash_(profile|login|aliases))$`)

// ProfileFiles returns the login profiles among the files of all machines.
func (c *Cluster) ProfileFiles() []File {
	files := slices.Clone(c.Workstation.Files)
	for _, m := range c.Hosts() {
		files = append(files, m.Files...)
	}
	return slices.DeleteFunc(files, func(f File) bool { return !profileFile.MatchString(f.Path) })
}

// MayHaveProfile reports whether the user's files or Dockerfiles may add to Debian's login profile.
func (c *Cluster) MayHaveProfile() bool {
	return len(c.ProfileFiles()) > 0 || c.BuildDir != "" || c.Workstation.BuildDir != ""
}

// ProfileVariables returns the names of the variables that the ProfileFiles set.
func (c *Cluster) ProfileVariables() (names []string) {
	for _, f := range c.ProfileFiles() {
		set, _ := shellscan.Assigned(f.text())
		names = append(names, set...)
	}
	return names
}
