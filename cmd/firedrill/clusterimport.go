package main

import (
	"math"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

const importExample = `  # See the commands, and then read three nodes
  firedrill cluster import db-1 db-2 db-3 --dry-run
  firedrill cluster import db-1 db-2 db-3 --dir our-cluster

  # Go through a jump host, and also copy a script that the runbook calls
  firedrill cluster import admin@db-1 admin@db-2 admin@db-3 --ssh-arg=-Jbastion --add /usr/local/sbin/restore-etcd`

func (a *app) importClusterCommand() *cobra.Command {
	o := drill.ImportOptions{Progress: func(line string) { a.console.Say("%s", line) }}
	c := &cobra.Command{
		Use:   "import [USER@]HOST...",
		Short: "make the directory from your running nodes, by ssh",
		Long: "Copy etcd's unit or static Pod, and the files that it reads, from each node by your own ssh. Name every member, and\n" +
			"the other nodes that your runbook logs in on.\n\n" +
			"It only reads, with sudo -n where the user lacks a permission. Files with a private key stay on the nodes. Passwords\n" +
			"and tokens are replaced in the copies, and each line that still looks secret is listed.",
		Example: importExample,
		Args:    usage.Args(1, math.MaxInt, "takes at least one host"),
		RunE: func(c *cobra.Command, hosts []string) error {
			o.Hosts = hosts
			text, err := drill.ImportCluster(c.Context(), o)
			a.console.Print(text)
			return err
		},
	}
	f := c.Flags()
	f.StringVar(&o.Dir, "dir", "our-cluster", "write this `directory`, which must be new or empty")
	f.StringArrayVar(&o.SSHArgs, "ssh-arg", nil, "give this `argument` to ssh, such as -p2222 (repeatable)")
	f.StringVar(&o.Unit, "unit", "", "the `name` of etcd's unit (default: search for it)")
	f.StringVar(&o.Manifest, "manifest", "", "the `path` of etcd's static Pod (default: search for it)")
	f.StringArrayVar(&o.Add, "add", nil, "also copy this `path`, pattern or NAME.service (repeatable)")
	f.StringVar(&o.Backup, "backup-path", "", "the `path` at which your runbook expects the newest backup")
	f.BoolVar(&o.DryRun, "dry-run", false, "print the commands, and connect to nothing")
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "print each command before it runs")
	return c
}
