package runbook

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/internal/userdir"
)

// Checksums identify the content of a runbook, and of the files that it uses. Each is a SHA-256 in hex.
type Checksums struct {
	Runbook   string
	UsedFiles string

	IsOutdatedStarter bool // the runbook was generated from an older template
}

// ReadChecksums takes the arguments of Load, with the name of the cluster. It does not parse the runbook, and needs none of its
// variables. The cluster's files and the plan's file are no part of UsedFiles.
func ReadChecksums(file, cluster, plan string, o Options, omit ...string) (sums Checksums, err error) {
	r := &Runbook{Kind: KindOf(file), Name: filepath.Base(file), Options: o}
	if _, err := os.Stat(file); err != nil {
		return sums, fmt.Errorf("read the runbook: %w", err)
	}
	if err := r.readFiles(file, omit); err != nil {
		return sums, err
	}
	sums.Runbook = fmt.Sprintf("%x", sha256.Sum256([]byte(r.Source)))
	sums.IsOutdatedStarter = starter.IsOutdated(r.Source)

	r.dropFiles(plan)
	if !slices.Contains(layout.Builtins, cluster) {
		r.dropFiles(cluster)
	}
	used, err := r.usedFiles()
	if err != nil {
		return sums, err
	}
	sums.UsedFiles, err = r.Files.Checksum(func(name string) bool { return used[name] })
	return sums, err
}

// dropFiles removes a file, or a directory with its content, from r.Files.
func (r *Runbook) dropFiles(name string) {
	resolved, err := userdir.Resolve(name)
	if err != nil {
		return // a missing file is not listed
	}
	r.Files.Files = slices.DeleteFunc(r.Files.Files, func(f userdir.File) bool {
		return strings.HasPrefix(filepath.Join(r.Files.Dir, f.Name)+"/", resolved+"/")
	})
}
