package drill

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
)

// ImportOptions say which nodes ImportCluster reads.
type ImportOptions struct {
	Hosts, SSHArgs  []string // as ssh takes them
	Dir             string   // must be new or empty
	Unit, Manifest  string   // of etcd; without both, it is searched for
	Add             []string // further paths, patterns and units to copy
	Backup          string   // the path at which the runbook expects the newest backup
	DryRun, Verbose bool     // only list the commands; give each command to Progress
	Progress        func(line string)

	// RequireAllMembers makes it an error, and not a warning, if etcd lists a member that is not among Hosts.
	RequireAllMembers bool
}

// ImportCluster makes a directory for Options.Cluster from running nodes, which it only reads, by the ssh on the PATH. It
// returns a text for the user, which may come with an error.
func ImportCluster(ctx context.Context, o ImportOptions) (string, error) {
	return clusterimport.Run(ctx, clusterimport.Options(o))
}
