package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/terminal"
	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func (a *app) checkCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{
		Use:   "check DIR",
		Short: "judge the stored evidence of a drill again",
		Args:  one,
		RunE: func(_ *cobra.Command, args []string) error {
			report, err := a.rejudge(args[0])
			if err != nil {
				return err
			}
			a.code = codeOf(report.Verdict)
			if asJSON {
				return render.JSON(a.out, report)
			}
			_, err = io.WriteString(a.out, terminal.NewDisplay(a.out, a.verbose).Result(report))
			return err
		},
	}
	a.outputFlags(c, &asJSON, formatJSON, formatYAML)
	a.verboseFlag(c)
	return c
}

func (a *app) cleanCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "clean",
		Short: "remove what killed drills left behind; running drills are not touched",
		Args:  none,
	}
	sweepPods := cleanPods(c)
	c.RunE = func(c *cobra.Command, _ []string) error {
		pods, perr := sweepPods()
		removed, err := a.sweep(c.Context(), a.err)
		err = errors.Join(perr, err)
		removed = append(removed, pods...)
		for _, line := range removed {
			fmt.Fprintln(a.out, line)
		}
		if err == nil && len(removed) == 0 {
			fmt.Fprintln(a.out, "nothing to clean")
		}
		return err
	}
	return c
}

func (a *app) versionCommand() *cobra.Command {
	asJSON := false
	c := &cobra.Command{
		Use:   "version",
		Short: "print the versions of firedrill and of its etcd",
		Args:  none,
		RunE: func(*cobra.Command, []string) error {
			if asJSON {
				return json.NewEncoder(a.out).Encode(map[string]string{
					"firedrill": version(), "etcd": embedded.Version, "go": runtime.Version(), "platform": runtime.GOOS + "/" + runtime.GOARCH,
				})
			}
			_, err := fmt.Fprintf(a.out, "firedrill %s\netcd %s\n%s %s/%s\n", version(), embedded.Version, runtime.Version(), runtime.GOOS, runtime.GOARCH)
			return err
		},
	}
	a.outputFlags(c, &asJSON, formatJSON, formatYAML)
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
