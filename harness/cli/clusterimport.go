package cli

import (
	"context"
	"math"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/generate"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const importExample = `  # Preview the commands, and then import three nodes
  firedrill cluster import db-1 db-2 db-3 --dry-run
  firedrill cluster import db-1 db-2 db-3 --dir our-cluster

  # Go through a jump host, and also copy a script that the runbook calls
  firedrill cluster import admin@db-1 admin@db-2 admin@db-3 --ssh-arg=-Jbastion --add /usr/local/sbin/restore-etcd`

const defaultImportDir = "our-cluster"

const sshArgUsage = "pass this `argument` to ssh, such as -p2222; may be repeated"

func (a *app) importClusterCommand() *cobra.Command {
	var o clusterimport.Options
	c := &cobra.Command{
		Use:   "import [USER@]HOST...",
		Short: "create a cluster directory from your running nodes, over ssh",
		Long: "Copy etcd's unit or static Pod, and the files that it reads, from each node with your ssh client. List every member, and\n" +
			"any other nodes that your runbook logs in to. A backup job in cron or a systemd timer is copied too.\n\n" +
			"The import is read-only, and uses sudo -n if permission is denied. Files with a private key are not copied. Passwords\n" +
			"and tokens are replaced in the copies, and each line that may still contain a secret is listed.",
		Example: importExample,
		Args:    usage.Args(1, math.MaxInt, "requires at least one host"),
		RunE: func(c *cobra.Command, hosts []string) error {
			o.Hosts = hosts
			if err := a.importCluster(c.Context(), o); err != nil || o.DryRun {
				return err
			}
			a.warnOfIgnored(c.Context(), generate.FilesOfCluster(clusterPath(o.Dir), nil)...)
			a.console.Print(stepsAfterImport(clusterPath(o.Dir)))
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&o.Dir, "dir", defaultImportDir, "write to this `directory`, which must be new or empty")
	f.StringArrayVar(&o.SSHArgs, "ssh-arg", nil, sshArgUsage)
	f.StringVar(&o.Unit, "unit", "", "`name` of etcd's systemd unit (default: detected)")
	f.StringVar(&o.Manifest, "manifest", "", "`path` of etcd's static Pod manifest (default: detected)")
	f.StringArrayVar(&o.Add, "add", nil, "also copy this `path`, pattern or NAME.service; may be repeated")
	f.StringVar(&o.Backup, "backup-path", "", "the `path` at which your runbook expects the newest backup")
	f.BoolVar(&o.DryRun, "dry-run", false, "print the commands without connecting to any node")
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "print each command before it runs")
	return c
}

// importCluster imports the nodes, and prints the progress and the result.
func (a *app) importCluster(ctx context.Context, o clusterimport.Options) error {
	o.Progress = func(line string) { a.console.Say("%s", line) }
	text, err := clusterimport.Run(ctx, o)
	a.console.Print(text)
	return err
}

func stepsAfterImport(cluster string) string {
	flag := "--cluster " + words.Quote(cluster)
	preview := "firedrill run quorum-lost " + flag + " --runbook FILE --dry-run"
	if planfile.NamesEtcdRelease(cluster, nil) {
		preview += " --etcd-version " + ofNodes
	}
	return "Next, write a plan with runbooks, or preview a drill of your own runbook:\n  firedrill init " + flag + "\n  " + preview + "\n"
}
