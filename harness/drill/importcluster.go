package drill

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
)

// ImportOptions say which nodes ImportCluster reads.
type ImportOptions struct {
	Hosts, SSHArgs  []string // destinations and additional arguments for ssh
	Dir             string   // must be new or empty
	Unit, Manifest  string   // etcd's systemd unit or static Pod manifest; detected if both are empty
	Add             []string // further paths, patterns and units to copy
	Backup          string   // the path at which the runbook expects the newest backup
	DryRun, Verbose bool     // DryRun only lists the commands; Verbose passes each one to Progress
	Progress        func(line string)

	// RequireAllMembers makes it an error, and not a warning, if etcd lists a member that is not among Hosts.
	RequireAllMembers bool
}

// ImportCluster creates a directory for Options.Cluster from running nodes. It connects with the ssh on the PATH, and changes
// nothing on the nodes. It returns a summary for the user, possibly along with an error.
func ImportCluster(ctx context.Context, o ImportOptions) (string, error) {
	return clusterimport.Run(ctx, clusterimport.Options(o))
}
