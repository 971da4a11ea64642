package cli

import (
	"errors"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/sweeprun"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/sweep"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func (a *app) checkCommand() *cobra.Command {
	var out drillFiles
	c := &cobra.Command{
		Use:   "check DIR",
		Short: "show the result of the last command or of one drill",
		Long: "Re-evaluate stored evidence, and print the result. No cluster is started. If DIR is the directory of all runs, such as\n" +
			"firedrill-runs, the result covers every drill of the last command. DIR can also be the directory of one drill.\n" +
			"--html writes the same page as the command that ran the drills.\n\n" +
			"Exit codes: 0 passed, 1 failed, 2 inconclusive, 3 internal or usage error.",
		Example: `  # Show the result of the last command
  firedrill check firedrill-runs

  # Show every check result of the last drill
  firedrill check firedrill-runs/latest --verbose

  # Write the page of the last drill
  firedrill check firedrill-runs/latest --html drill.html`,
		Args: usage.OneArg,
		RunE: func(_ *cobra.Command, args []string) error {
			if err := out.Check(); err != nil {
				return err
			}
			if err := out.Clear(); err != nil {
				return err
			}
			if exists(filepath.Join(args[0], sweep.ResultFile)) && !batch.HasJournal(args[0]) {
				return a.checkSweep(args[0], out)
			}
			if batch.HasDrills(args[0]) {
				return a.checkLastCommand(args[0], out)
			}
			return a.checkDrill(args[0], out)
		},
	}
	addDrillFiles(c.Flags(), &out)
	c.Flags().VisitAll(config.MarkTypedOnly) // FIREDRILL_JUNIT names the file of the command that ran the drills, which must stay
	a.console.AddFormatFlags(c)
	a.verboseFlag(c)
	return c
}

func (a *app) checkDrill(dir string, out drillFiles) error {
	done := a.console.Busy(func() string { return "evaluating the evidence" })
	report, err := a.rejudge(dir)
	done()
	if err != nil {
		return err
	}
	a.code = codeOf(report.Verdict)
	err = a.console.Result(a.console.Summary(report), console.Line(report))

	oneOfSeveral := report.Batch != nil && report.Batch.Drills() > 1
	if oneOfSeveral && filepath.Base(dir) == "latest" {
		a.console.Say("\nThis is only the last of several drills. `firedrill check %s` shows them all.", words.Quote(filepath.Dir(filepath.Clean(dir))))
	}
	return errors.Join(err, out.Write([]render.Outcome{batch.OutcomeOf(report)}))
}

func (a *app) checkSweep(dir string, out drillFiles) error {
	result, err := sweep.Read(dir)
	if err != nil {
		return err
	}
	o := &policyOptions{}
	shown := a.showSweep(o, result)

	result = sweeprun.Printed(result)
	return errors.Join(shown, out.WriteBy(map[string]func(io.Writer) error{
		"--report": result.Encode,
		"--junit":  func(w io.Writer) error { return render.SweepJUnit(w, result) },
		"--html":   func(w io.Writer) error { return o.sweepPage(w, result) },
		"--markdown": func(w io.Writer) error {
			_, err := io.WriteString(w, render.SweepMarkdown(result))
			return err
		},
	}))
}

func (a *app) checkRehearsal(r reports.Rehearsal, out drillFiles) error {
	took := time.Duration(r.Phases.Recovered) * time.Millisecond
	return errors.Join(a.showRehearsal(r, a.console.Style), out.WriteBy(map[string]func(io.Writer) error{
		"--report":   r.Encode,
		"--junit":    func(w io.Writer) error { return render.RehearsalJUnit(w, r, took, nil) },
		"--html":     func(w io.Writer) error { return render.RehearsalHTML(w, r, nil) },
		"--markdown": func(w io.Writer) error { return render.RehearsalMarkdown(w, r, nil) },
	}))
}

func (a *app) checkLastCommand(dir string, out drillFiles) error {
	judge, done := a.busyEvaluating()
	last, err := batch.LastCommand(dir, judge, a.console.Say)
	done()
	if err != nil {
		return err
	}

	switch {
	case last.Rehearsal != nil:
		return a.checkRehearsal(*last.Rehearsal, out)
	case last.Search != nil:
		return errors.Join(a.showSearch(*last.Search), writeSearch(out, *last.Search))
	case last.SweepDir != "":
		return a.checkSweep(filepath.Join(dir, last.SweepDir), out)
	}
	return errors.Join(a.showCheckedDrills(last.Drills), out.Write(last.Drills))
}

func (a *app) showCheckedDrills(outcomes []render.Outcome) error {
	a.judge(outcomes)
	if len(outcomes) == 1 && outcomes[0].Err == nil {
		return a.console.Result(a.console.Summary(outcomes[0].Report), console.Line(outcomes[0].Report))
	}

	var text strings.Builder
	if a.console.Verbose {
		for _, report := range batch.Reports(outcomes) {
			text.WriteString(a.console.Summary(report) + "\n")
		}
	}
	text.WriteString(a.console.Style.Table(outcomes))
	return a.console.Result(text.String(), func(w io.Writer) error { return writeReports(w, outcomes) })
}
