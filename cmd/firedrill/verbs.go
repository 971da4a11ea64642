package main

import (
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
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
	c := &cobra.Command{
		Use:   "clean",
		Short: "remove what killed drills left behind; running drills are not touched",
		Args:  usage.NoArgs,
	}
	sweepPods := cleanPods(c)
	c.RunE = func(c *cobra.Command, _ []string) error {
		pods, perr := sweepPods()
		removed, err := a.sweep(c.Context(), a.console.Err)
		err = errors.Join(perr, err)
		removed = append(removed, pods...)
		for _, line := range removed {
			fmt.Fprintln(a.console.Out, line)
		}
		if err == nil && len(removed) == 0 {
			fmt.Fprintln(a.console.Out, "nothing to clean")
		}
		return err
	}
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
