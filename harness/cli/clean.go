package cli

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/pods"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

func (a *app) cleanCommand() *cobra.Command {
	var where string
	var cluster pods.Options
	c := &cobra.Command{
		Use:   "clean",
		Short: "remove the leftovers of drills that were killed or kept",
		Long:  "Remove the hosts and disks of drills that were killed, or kept with `firedrill run --keep`. Running drills are not touched.",
		Example: `  # Clean this machine
  firedrill clean

  # Clean a Kubernetes namespace too
  firedrill clean --runtime kubernetes --namespace drills`,
		Args: usage.NoArgs,
		RunE: func(c *cobra.Command, _ []string) (err error) {
			var onCluster []string
			switch {
			case where == "kubernetes":
				onCluster, err = pods.Sweep(c.Context(), cluster)
			case where != "":
				return hint.Add(fmt.Errorf("clean supports only --runtime kubernetes, got %q", where), "omit --runtime; hosts on this machine are always cleaned up")
			case c.Flags().NFlag() > 0:
				return hint.Add(errors.New("--kubeconfig, --context and --namespace apply only to hosts that run as pods"), "add --runtime kubernetes")
			}
			here, herr := a.clean(c.Context(), a.console.Err)
			removed := slices.Concat(here, onCluster)
			if err = errors.Join(err, herr); err == nil && len(removed) == 0 {
				removed = []string{"nothing to clean"}
			}
			for _, line := range removed {
				a.console.Print(line + "\n")
			}
			return err
		},
	}
	c.Flags().StringVar(&where, "runtime", "", "with the value `kubernetes`, also remove hosts that were kept on a Kubernetes cluster")
	c.Flags().AddFlagSet(clusterFlags(&cluster))
	return c
}
