package batch

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

var (
	errNoReport = errors.New("there is no report, because firedrill broke or the drill was not run")
	errNotGiven = errors.New("the command planned this drill, but its report is not among these results")
)

// Merge combines report files, and returns an outcome for every drill that was planned. A drill without a report gets an error
// as its outcome.
func Merge(files []results.File) ([]render.Outcome, error) {
	// After an internal error, a drill leaves only its timeline, or the empty output of `run --json`.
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
		return nil, hint.Add(results.ErrNone, "see the logs of the jobs that ran the drills")
	}
	drills, err := results.Drills(full, checkPosition)
	if err != nil {
		return nil, err
	}
	outcomes, err := merged(drills)
	// Missing drills are normally detected from the other reports of the same command. If none was detected, report the empty
	// files instead.
	if err == nil && len(Reports(outcomes)) == len(outcomes) {
		outcomes = append(outcomes, broke...)
	}
	return outcomes, err
}

// checkPosition returns an error if a report's position in its batch is impossible.
func checkPosition(r reports.Report) error {
	b := r.Batch
	if b == nil || (len(b.Scenarios) > 0 && b.Drill >= 1 && b.Drill <= b.Drills() && b.Shard <= b.Shards && (b.Shard > 0) == (b.Shards > 0)) {
		return nil
	}
	return fmt.Errorf("invalid position in the report: drill %d of %d, in shard %d of %d", b.Drill, b.Drills(), b.Shard, b.Shards)
}

// merged groups the reports by command, and adds an error for each missing drill. It rejects reports that do not belong
// together.
func merged(drills []reports.Report) ([]render.Outcome, error) {
	var outcomes []render.Outcome
	var order []string
	commands := map[string]map[reportKey]reports.Report{}
	versions := map[string]string{} // etcd version by command
	for _, r := range drills {
		if r.Batch == nil {
			outcomes = append(outcomes, OutcomeOf(r))
			continue
		}
		command := commandOf(r)
		if commands[command] == nil {
			order = append(order, command)
			commands[command] = map[reportKey]reports.Report{}
		}
		if other, ok := commands[command][keyOf(r)]; ok {
			return nil, hint.Add(fmt.Errorf("%s, drill %d of %d, was run twice: as %s and as %s", r.Scenario, r.Batch.Drill, r.Batch.Drills(), other.Drill, r.Drill),
				"pass the results of one attempt only, and merge the shards of each command separately")
		}
		commands[command][keyOf(r)] = r
		if r.EtcdVersion == "" {
			continue // etcd never served a request
		}
		if other := versions[command]; other != "" && other != r.EtcdVersion {
			return nil, hint.Add(fmt.Errorf("%s ran with etcd %s, but other drills ran with %s", r.Scenario, r.EtcdVersion, other),
				"merge the shards of each command separately")
		}
		versions[command] = r.EtcdVersion
	}
	for _, command := range order {
		outcomes = append(outcomes, withMissingDrills(commands[command])...)
	}
	return outcomes, nil
}

// commandOf returns a key for the command that produced a report. Shards cannot use the batch ID, because each shard has a
// different ID.
func commandOf(r reports.Report) string {
	if r.Batch.Shards == 0 {
		return r.Batch.ID
	}
	return fmt.Sprint(r.Batch.Shards, r.Batch.Repeat, r.Batch.Scenarios, salts.Portable(r.Batch.Plan), r.Runtime)
}

// withMissingDrills returns the outcome of every drill of a command, with an error in place of each missing report.
func withMissingDrills(have map[reportKey]reports.Report) []render.Outcome {
	first := slices.MinFunc(slices.Collect(maps.Values(have)), func(a, b reports.Report) int { return a.Batch.Drill - b.Batch.Drill })
	seen := map[int]bool{} // shards that have a report
	for _, r := range have {
		seen[r.Batch.Shard] = true
	}
	var outcomes []render.Outcome
	for drill := 1; drill <= first.Batch.Drills(); drill++ {
		if r, ok := have[reportKey{drill, false}]; ok {
			outcomes = append(append(outcomes, OutcomeOf(r)), secondTime(have, drill)...)
			continue
		}
		position := *first.Batch
		position.Drill = drill
		position.ID = ""
		why := errNotGiven
		if position.Shards > 0 {
			position.Shard = shardOf(drill, position.Shards)
			if !seen[position.Shard] {
				why = fmt.Errorf("shard %d of %d is missing", position.Shard, position.Shards)
			}
		}
		outcomes = append(outcomes, render.Outcome{
			Scenario: position.Scenario(drill), Runtime: first.Runtime, Err: why, Missing: true, Report: reports.Report{Batch: &position},
		})
		outcomes = append(outcomes, secondTime(have, drill)...)
	}
	return outcomes
}

// OutcomeOf returns the outcome of a stored drill. The duration is taken from the latest timestamp in the report.
func OutcomeOf(r reports.Report) render.Outcome {
	took := slices.Max(append(slices.Collect(maps.Values(r.Moments)), 0))
	return render.Outcome{Scenario: r.Scenario, Runtime: r.Runtime, Seed: r.Seed, Took: time.Duration(took) * time.Millisecond, Report: r}
}
