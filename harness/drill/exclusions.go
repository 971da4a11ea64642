package drill

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/workstation"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/userdir"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/refusal"
)

// withMatches returns the paths, and the files that match them as patterns.
func withMatches(paths []string) []string {
	all := slices.Clone(paths)
	for _, pattern := range paths {
		matches, _ := filepath.Glob(pattern) // an invalid pattern is treated as a literal path
		all = append(all, matches...)
	}
	return all
}

// withoutOutagePages returns the excluded paths, except for the pages next to a team's runbooks. A plan excludes its page so that an
// edit outdates no result.
func withoutOutagePages(excluded []string, runbooks []TeamRunbook) []string {
	return slices.DeleteFunc(slices.Clone(excluded), func(path string) bool {
		file, err := userdir.Resolve(path)
		return err == nil && slices.ContainsFunc(runbooks, func(rb TeamRunbook) bool {
			page, err := userdir.Resolve(filepath.Join(filepath.Dir(rb.Path), workstation.OutagePage))
			return err == nil && page == file
		})
	})
}

// checkExclusions returns an error if the directory of a runbook must not be copied, for example because it has real backups.
func (p *plan) checkExclusions(paths []string) error {
	runbooks := append([]*runbook.Runbook{p.runbook}, p.teamRunbooks...)
	for _, excluded := range paths {
		dir, _ := userdir.Resolve(excluded) // a missing directory has no runbook
		for _, rb := range runbooks {
			if rb != nil && rb.Files.Dir == dir {
				err := fmt.Errorf("the directory %s must not be copied to the hosts, but it contains the runbook %s", excluded, rb.Name)
				return refusal.Of(hint.Add(err, "move the runbook, or name only the backups, as in '%s'", filepath.Join(excluded, "snapshot*")), "exclude")
			}
		}
	}
	return nil
}
