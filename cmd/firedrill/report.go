package main

import (
	"bytes"
	"errors"
	"math"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/console"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	sweeps "github.com/etcd-firedrill/firedrill/harness/sweep"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/reports/trend"
)

func (a *app) reportCommand() *cobra.Command {
	return usage.Group(&cobra.Command{Use: "report", Short: "compare stored reports, and put them together"}, a.mergeCommand(), a.recordCommand(), a.trendCommand(), interruptionsCommand.of(a), versionsCommand.of(a))
}

func (a *app) trendCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "trend FILE FILE…",
		Short: "say whether restoring takes longer than before",
		Long: "Compare past reports, and say whether restoring takes longer in the last of them than in the first. FILE is\n" +
			"sweep.json or report.json, its directory, or the output of `run --json` or `rehearse --json`. Of an unfinished sweep\n" +
			"the runs so far are used.\n\n" +
			"Rehearsals are compared with rehearsals of about the same size (within a power of two), and drills with drills of such\n" +
			"a database. The result also says if the machine, etcd, its flags, the store, the verification or the traffic differ.\n\n" +
			"Times are compared by the Mann-Whitney U test. Runs that did not recover have no time; whether there are more of them\n" +
			"is decided by Fisher's exact test. If more runs failed, the result is never \"unchanged\" or \"faster\".\n\n" +
			"Exit codes: 0 unchanged or better, 1 slower, or fewer runs recover, 2 too few runs to say, 3 a file cannot be read.",
		Args: usage.Args(2, math.MaxInt, "needs two files or more"),
		RunE: func(_ *cobra.Command, args []string) error {
			t, err := trendOf(args)
			if err != nil {
				return hint.Add(err, "give sweep.json, report.json, or what run --json or rehearse --json printed")
			}
			switch {
			case t.Change.Worse():
				a.code = exitViolated
			case t.Change == trend.TooFew:
				a.code = exitInconclusive
			}
			switch {
			case a.console.JSON():
				return t.Encode(a.console.Out)
			case a.console.Format == console.Markdown:
				a.console.Print(render.TrendMarkdown(t))
			default:
				a.console.Print(a.console.Style.Trend(t))
			}
			return nil
		},
	}
	a.console.AddFormatFlags(c, console.Markdown)
	return c
}

func trendOf(files []string) (trend.Trend, error) {
	var sources []trend.Source
	for _, name := range files {
		text, err := reportIn(name)
		if err != nil {
			return trend.Trend{}, err
		}
		s, err := trend.Read(name, text)
		if err != nil {
			return trend.Trend{}, err
		}
		sources = append(sources, s)
	}
	return trend.Compare(sources), nil
}

// reportIn reads a file, or the result in the directory of a sweep or a drill.
func reportIn(name string) ([]byte, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	dir := name
	if !info.IsDir() {
		if dir = filepath.Dir(name); filepath.Base(name) != sweeps.ResultFile {
			return os.ReadFile(name)
		}
	}
	// The file of runs is also there if the sweep did not end.
	if _, err := os.Stat(filepath.Join(dir, sweeps.RunsFile)); err == nil {
		return runsIn(dir)
	}
	text, err := os.ReadFile(filepath.Join(dir, sweeps.ResultFile))
	if errors.Is(err, os.ErrNotExist) {
		return os.ReadFile(filepath.Join(dir, "report.json"))
	}
	return text, err
}

// runsIn returns the result of a sweep's runs so far.
func runsIn(dir string) ([]byte, error) {
	r, err := sweeps.Read(dir)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	if err := r.Encode(&text); err != nil {
		return nil, err
	}
	return text.Bytes(), nil
}
