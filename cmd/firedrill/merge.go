package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func (a *app) mergeCommand() *cobra.Command {
	var out drillFiles
	c := &cobra.Command{
		Use:   "merge FILE|DIR…",
		Short: "put the results of several runners together",
		Long: "Put the results of several runners together, as if one had run all drills. FILE holds the output of `run --json`, or is\n" +
			"the report.json of a run directory; DIR is a run directory, or holds some; - is standard input. s3://BUCKET/PATH stands\n" +
			"for all JSON files there, as `run --report` writes them.\n\n" +
			"Reports say which drills their command asked for. A drill without a report, and a shard without any, is an error.\n\n" +
			"Exit codes: as of `run`. 3 also if a result is missing.",
		Args: someResults,
		RunE: func(c *cobra.Command, args []string) error {
			if err := out.Check(); err != nil {
				return err
			}
			files, err := results.Read(c.Context(), c.InOrStdin(), args, results.Report, results.Timeline)
			if err != nil {
				return err
			}
			// A drill that broke leaves only its timeline, or the empty output of `run --json`.
			var full []results.File
			var broke []render.Outcome
			for _, f := range files {
				if len(f.Text) > 0 {
					full = append(full, f)
				} else {
					broke = append(broke, render.Outcome{Scenario: f.Name, Err: errNoReport})
				}
			}
			if len(full) == 0 {
				return hint.Add(results.ErrNone, "the logs of the runners say why")
			}
			drills, err := results.Drills(full, func(r reports.Report) error { return placeable(r.Batch) })
			if err != nil {
				return err
			}
			outcomes, err := merged(drills)
			if err != nil {
				return err
			}
			// Reports of the same command say which drills are missing. If none does, the files do.
			if !slices.ContainsFunc(outcomes, func(o render.Outcome) bool { return o.Err != nil }) {
				outcomes = append(outcomes, broke...)
			}
			return errors.Join(a.showMerged(outcomes), a.writeDrillFiles(out, outcomes))
		},
	}
	a.console.AddFormatFlags(c)
	addDrillFiles(c.Flags(), &out)
	return c
}

var errNoReport = errors.New("there is no report, because the drill broke or was not run")

// showMerged prints what run prints at its end, and then what is missing.
func (a *app) showMerged(outcomes []render.Outcome) error {
	missing := map[string][]string{} // scenarios, by what the error says
	for _, o := range outcomes {
		if o.Err != nil {
			missing[o.Err.Error()] = append(missing[o.Err.Error()], o.Scenario)
			a.code = exitBroke
			continue
		}
		a.code = worse(a.code, codeOf(o.Report.Verdict))
		if a.console.JSON() {
			if err := render.JSON(a.console.Out, o.Report); err != nil {
				return err
			}
		}
	}
	switch {
	case a.console.JSON():
	case len(outcomes) == 1:
		a.console.Print(a.console.Style.Summary(outcomes[0].Report))
	default:
		a.console.Print(a.console.Style.Table(outcomes))
	}
	for _, why := range slices.Sorted(maps.Keys(missing)) {
		a.console.Complain(hint.Add(fmt.Errorf("%s: %s", why, strings.Join(missing[why], ", ")), "the log of that job says more"))
	}
	return nil
}

// placeable returns an error if a report's place among the drills of its command makes no sense.
func placeable(b *harness.Batch) error {
	if b == nil || len(b.Scenarios) > 0 && b.Drill >= 1 && b.Drill <= b.Drills() && b.Shard <= b.Shards && (b.Shard > 0) == (b.Shards > 0) {
		return nil
	}
	return fmt.Errorf("it says that it is drill %d of %d, in shard %d of %d", b.Drill, b.Drills(), b.Shard, b.Shards)
}

// merged returns the outcomes of all drills that the reports' commands asked for, in the order of the commands. Those
// without a report have an error.
func merged(drills []reports.Report) ([]render.Outcome, error) {
	var outcomes []render.Outcome
	var order []string
	commands := map[string]map[int]reports.Report{}
	versions := map[string]string{} // of etcd, by command
	for _, r := range drills {
		if r.Batch == nil {
			outcomes = append(outcomes, outcomeOf(r))
			continue
		}
		command := commandOf(r)
		if commands[command] == nil {
			order = append(order, command)
			commands[command] = map[int]reports.Report{}
		}
		if other, ok := commands[command][r.Batch.Drill]; ok {
			return nil, hint.Add(fmt.Errorf("%s, drill %d of %d, was run twice: as %s and as %s", r.Scenario, r.Batch.Drill, r.Batch.Drills(), other.Drill, r.Drill),
				"give the results of one attempt, and merge the shards of each command separately")
		}
		commands[command][r.Batch.Drill] = r
		if r.EtcdVersion == "" {
			continue // it never served
		}
		if other := versions[command]; other != "" && other != r.EtcdVersion {
			return nil, hint.Add(fmt.Errorf("%s ran with etcd %s, and others with %s", r.Scenario, r.EtcdVersion, other), "merge the shards of each command separately")
		}
		versions[command] = r.EtcdVersion
	}
	for _, command := range order {
		outcomes = append(outcomes, completed(commands[command])...)
	}
	return outcomes, nil
}

// commandOf tells the commands apart that reports come from. Shards of one run in several processes, each with an ID
// of its own.
func commandOf(r reports.Report) string {
	if r.Batch.Shards == 0 {
		return r.Batch.ID
	}
	return fmt.Sprint(r.Batch.Shards, r.Batch.Repeat, r.Batch.Scenarios, r.Runtime)
}

// completed returns the outcome of every drill of a command, from the reports that there are.
func completed(have map[int]reports.Report) []render.Outcome {
	first := have[slices.Min(slices.Collect(maps.Keys(have)))]
	seen := map[int]bool{} // shards
	for _, r := range have {
		seen[r.Batch.Shard] = true
	}
	var outcomes []render.Outcome
	for drill := 1; drill <= first.Batch.Drills(); drill++ {
		if r, ok := have[drill]; ok {
			outcomes = append(outcomes, outcomeOf(r))
			continue
		}
		place := *first.Batch
		place.Drill, place.ID = drill, ""
		why := errNoReport
		if place.Shards > 0 {
			place.Shard = shardOf(drill, place.Shards)
			if !seen[place.Shard] {
				why = fmt.Errorf("shard %d of %d is missing", place.Shard, place.Shards)
			}
		}
		outcomes = append(outcomes, render.Outcome{Scenario: place.Scenario(drill), Runtime: first.Runtime, Err: why, Report: reports.Report{Batch: &place}})
	}
	return outcomes
}

// outcomeOf returns the outcome that a report tells of. It took until the last moment that the report knows.
func outcomeOf(r reports.Report) render.Outcome {
	took := slices.Max(append(slices.Collect(maps.Values(r.Moments)), 0))
	return render.Outcome{Scenario: r.Scenario, Runtime: r.Runtime, Seed: r.Seed, Took: time.Duration(took) * time.Millisecond, Report: r}
}
