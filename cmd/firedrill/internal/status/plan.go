package status

import (
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// Plan is what a plan requires today.
type Plan struct {
	Path            string
	Cluster         string
	ClusterChecksum string
	HasNodes        bool // the cluster is a copy of real nodes

	// Drills have the fields that identify each drill, and today's checksums in their Batch.
	Drills         []reports.Report
	WithoutRunbook []string
	Outdated       []Starter

	Backups  string      // the location of the backups; empty if the plan does not set it
	Measured string      // the disaster whose runbook `firedrill policy` measures; empty if no disaster qualifies
	Size     policy.Size // of the largest database that it measures; 0: unknown

	// A duration that the plan does not set is zero.
	RTO, RPO               time.Duration
	MaxAge, MaxRestoreTime time.Duration // of a rehearsal
	Interval               time.Duration // between backups, as the plan states it

	RehearsalLimits reports.RehearsalLimits
}

// Starter is a generated runbook, with a disaster for which it can be generated again.
type Starter struct {
	Runbook  string `json:"runbook"`
	Disaster string `json:"disaster"`
}

// The keys of harness.Batch.Checksums that are not options.
const (
	UsedFilesKey = "used files"
	ClusterKey   = "cluster"
	ArgumentsKey = "arguments"
)

// hasClusterOf reports whether a drill ran on the plan's cluster, in any version. Several plans may share a directory of results.
func (p *Plan) hasClusterOf(r *reports.Report) bool {
	return isSamePath(p.Cluster, r.Cluster) || p.hasCurrentCluster(r)
}

func (p *Plan) hasCurrentCluster(r *reports.Report) bool {
	return r.Batch != nil && r.Batch.Checksums[ClusterKey] == p.ClusterChecksum
}

// owns reports whether `firedrill test` ran a drill on the plan's cluster.
func (p *Plan) owns(r *reports.Report) bool {
	return r != nil && r.Batch != nil && r.Batch.Plan != "" && p.hasClusterOf(r)
}

// isSamePath reports whether two paths name the same file. A path that does not exist here may be from another working directory,
// so only its end is compared.
func isSamePath(a, b string) bool {
	first, errFirst := os.Stat(a)
	second, errSecond := os.Stat(b)
	if errFirst == nil && errSecond == nil {
		return os.SameFile(first, second)
	}

	a = path.Join("/", a)
	b = path.Join("/", b)
	return strings.HasSuffix(a, b) || strings.HasSuffix(b, a)
}

// changes returns the names of the inputs that differ between a stored drill and a planned one.
func changes(stored, planned *harness.Batch) (names []string) {
	if stored.RunbookSHA256 != planned.RunbookSHA256 {
		names = append(names, "runbook")
	}
	all := maps.Clone(planned.Checksums)
	maps.Copy(all, stored.Checksums)
	for _, key := range slices.Sorted(maps.Keys(all)) {
		if stored.Checksums[key] != planned.Checksums[key] {
			names = append(names, key)
		}
	}
	if stored.RPO != planned.RPO {
		names = append(names, "rpo")
	}
	return names
}
