package main

import (
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/pods"
)

func (a *app) checkCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "check DIR",
		Short: "judge the stored evidence of a drill again",
		Args:  usage.OneArg,
		RunE: func(_ *cobra.Command, args []string) error {
			report, err := a.rejudge(args[0])
			if err != nil {
				return err
			}
			a.code = codeOf(report.Verdict)
			return a.console.Result(a.console.Summary(report), report)
		},
	}
	a.console.AddFormatFlags(c)
	a.verboseFlag(c)
	return c
}

func (a *app) cleanCommand() *cobra.Command {
	var where string
	var cluster pods.Options
	c := &cobra.Command{
		Use:   "clean",
		Short: "remove what killed drills left behind; running drills are not touched",
		Args:  usage.NoArgs,
		RunE: func(c *cobra.Command, _ []string) (err error) {
			var onCluster []string
			switch {
			case where == "kubernetes":
				onCluster, err = pods.Sweep(c.Context(), cluster)
			case where != "":
				return hint.Add(fmt.Errorf("--runtime must be kubernetes here, got %q", where), "hosts on this machine are always looked for")
			case c.Flags().NFlag() > 0:
				return hint.Add(errors.New("--kubeconfig, --context and --namespace are for hosts that are pods"), "add --runtime kubernetes")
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
	c.Flags().StringVar(&where, "runtime", "", "with `kubernetes`, remove hosts that were kept on a Kubernetes cluster too")
	c.Flags().AddFlagSet(clusterFlags(&cluster))
	return c
}

func (a *app) versionCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "version",
		Short: "print the versions of firedrill and of its etcd",
		Args:  usage.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			platform := runtime.GOOS + "/" + runtime.GOARCH
			text := fmt.Sprintf("firedrill %s\netcd %s\n%s %s\n", version(), embedded.Version, runtime.Version(), platform)
			return a.console.Result(text, map[string]string{"firedrill": version(), "etcd": embedded.Version, "go": runtime.Version(), "platform": platform})
		},
	}
	a.console.AddFormatFlags(c)
	return c
}

// version is the module's version, or the commit it was built from.
func version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	if v := info.Main.Version; v != "" && v != "(devel)" {
		return v
	}
	revision, dirty := "devel", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			revision = s.Value[:min(len(s.Value), 12)]
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = "+changes"
		}
	}
	return revision + dirty
}
