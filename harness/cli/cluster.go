package cli

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/generate"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const clusterExample = `  # Write a directory, replace its files with your nodes' files, and check how firedrill interprets them
  firedrill cluster new our-cluster
  firedrill run quorum-lost --cluster ./our-cluster --runbook restore.sh --dry-run`

func (a *app) clusterCommand() *cobra.Command {
	return usage.Group(&cobra.Command{
		Use:   "cluster",
		Short: "import or describe your own cluster",
		Long: "Describe your cluster with a directory of files from its nodes. `firedrill run --cluster DIR` starts system\n" +
			"containers (Debian containers with systemd and ssh) that have these files.",
		Example: importExample + "\n\n" + clusterExample,
	}, a.importClusterCommand(), a.diffClusterCommand(), a.newClusterCommand())
}

func (a *app) newClusterCommand() *cobra.Command {
	var from string
	c := &cobra.Command{
		Use:     "new DIR",
		Short:   "create a cluster directory from a template",
		Long:    "Write the files of a built-in cluster into DIR, which must be new or empty. Then replace them with your nodes' files.",
		Example: clusterExample,
		Args:    usage.OneArg,
		RunE: func(c *cobra.Command, args []string) error {
			dir := filepath.Clean(args[0])
			if err := layout.Write(dir, from); err != nil {
				return err
			}
			a.warnOfIgnored(c.Context(), generate.FilesOfCluster(clusterPath(dir), nil)...)
			a.console.Say("wrote %s; replace its files with your nodes' files, and then check how firedrill interprets them:\n"+
				"  firedrill run quorum-lost --cluster %[1]s --runbook FILE --dry-run", words.Quote(clusterPath(dir)))
			return nil
		},
	}
	c.Flags().StringVar(&from, "from", layout.Builtins[0], "start from this `cluster`: systemd, kubeadm or docker")
	usage.Complete(c, "from", layout.Builtins...)
	return c
}

// clusterPath returns a directory as a value of --cluster, which cannot be mistaken for the name of a built-in cluster.
func clusterPath(dir string) string {
	dir = filepath.Clean(dir)
	if filepath.IsLocal(dir) && dir != "." {
		return "./" + dir
	}
	return dir
}

// refuseCluster makes c reject --cluster with an explanation. The flag is not defined on c, so that a configured default for
// --cluster does not affect the command.
func refuseCluster(c *cobra.Command) {
	c.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		if missing := (*pflag.NotExistError)(nil); errors.As(err, &missing) && missing.GetSpecifiedName() == "cluster" {
			return hint.Add(fmt.Errorf("%s does not run in system containers", c.Name()), "omit --cluster, "+
				"which applies only to %s", words.And(option.Named("cluster").Commands.Names()))
		}
		return config.FlagError(c, err)
	})
}

// completeCluster offers paths for --cluster, and the built-in clusters unless the command needs real nodes.
func completeCluster(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	if c.Name() == "diff" {
		return nil, cobra.ShellCompDirectiveDefault
	}
	return layout.Builtins, cobra.ShellCompDirectiveDefault
}
