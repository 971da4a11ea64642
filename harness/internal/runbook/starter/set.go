package starter

import (
	"errors"
	"io/fs"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// scriptFiles are the scripts that share the library.
var scriptFiles = []string{restoreFile, rebuildFile, replaceFile, quotaFile, installFile}

// Set is all starter runbooks of a cluster.
type Set struct {
	cluster  *layout.Cluster
	sources  sources
	sites    map[string]*site // of the scripts that support the cluster
	refusals map[string]error // of the others
	shared   *site            // has the facts and the warnings of all sites; nil if no script supports the cluster
}

// NewSet returns the starter runbooks of a cluster. The set is empty if no script supports it.
func NewSet(templates fs.FS, c *layout.Cluster) (*Set, error) {
	all, err := readSourcesFor(templates, c)
	if err != nil {
		return nil, err
	}

	set := &Set{cluster: c, sources: all, sites: map[string]*site{}, refusals: map[string]error{}}
	for _, file := range scriptFiles {
		s, err := newSite(c, file)
		if err != nil {
			set.refusals[file] = unsupported(file, c, err)
			continue
		}
		if s.Installs && !c.HasStarterJob() {
			set.refusals[file] = unsupported(file, c, errors.New("it does not use the starter backup job"))
			continue
		}
		set.sites[file] = s
		set.share(s)
	}
	return set, nil
}

// share adds what one script needs to the facts of all.
func (set *Set) share(s *site) {
	if set.shared == nil {
		first := *s
		first.Warnings = nil
		set.shared = &first
	}
	if s.Joins {
		set.shared.members = s.members // only these have the edits for joining
	}
	for _, warning := range s.Warnings {
		set.shared.warn("%s", warning)
	}
}

// Files returns the scripts that support the cluster, the library and facts.bash, by their paths from the scripts' directory.
func (set *Set) Files() map[string]string {
	if set.shared == nil {
		return nil
	}
	files := set.sources.library()
	files[factsFile] = factsHeader + set.shared.block() + exampleSettings
	for file := range set.sites {
		files[file] = set.sources.stamped(file)
	}
	return files
}
