package cli

import (
	"cmp"
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
)

// NewRuntime chooses the hosts for a user's Go test, as the command does without flags.
func NewRuntime(ctx context.Context, cluster string, etcdArgs []string) (harness.Runtime, error) {
	hosts := runtimes.Options{
		Runtime:   cmp.Or(os.Getenv("FIREDRILL_RUNTIME"), "auto"),
		Image:     os.Getenv("FIREDRILL_IMAGE"),
		BaseImage: os.Getenv("FIREDRILL_BASE_IMAGE"),
		Cluster:   cluster,
		Progress:  os.Stderr,
	}
	if err := hosts.Validate(etcdArgs); err != nil {
		return nil, err
	}
	rt, _, err := runtimes.New(ctx, hosts)
	return rt, err
}

// RunClient runs a runbook's call of firedrill in a user's Go test, such as `firedrill host stop`, and returns its exit code.
func RunClient(args []string) int {
	a := &app{in: os.Stdin, console: console.Console{Out: os.Stdout, Err: os.Stderr}}
	root := usage.Group(&cobra.Command{Use: "firedrill", SilenceErrors: true, SilenceUsage: true}, append(a.client().Commands(), a.extractCommand())...)
	root.SetFlagErrorFunc(usage.FlagError)
	root.SetArgs(args)
	if err := root.Execute(); err != nil {
		a.console.Complain(err)
		return exitBroke
	}
	return a.code
}
