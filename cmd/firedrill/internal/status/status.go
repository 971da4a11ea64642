package status

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/results"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// State is the state of a planned drill or of another check.
type State string

// The states.
const (
	Passed       State = "passed"
	Failed       State = "failed"
	Inconclusive State = "inconclusive"
	NeverRun     State = "never run"
	Changed      State = "changed since" // it passed with other inputs, or with inputs that were not recorded
	Missing      State = "missing"       // its last run has no stored result
)

// states are ordered from best to worst.
var states = []State{Passed, NeverRun, Changed, Inconclusive, Missing, Failed}

// Row is the state of a planned drill or of another check.
type Row struct {
	Name     string    `json:"name"`
	State    State     `json:"state"`
	Time     time.Time `json:"time,omitzero"` // when its run began
	Detail   string    `json:"detail,omitempty"`
	Changes  []string  `json:"changes,omitempty"` // the inputs that differ from those of its run
	Evidence string    `json:"evidence,omitempty"`

	Disaster      string `json:"disaster,omitempty"`
	Runbook       string `json:"runbook,omitempty"`
	RunbookSHA256 string `json:"runbook_sha256,omitempty"` // of today's file
	RecoveryTime  int64  `json:"recovery_time_ms,omitempty"`
	// Ignored is set for a check that is shown, but does not affect the verdict.
	Ignored bool `json:"ignored,omitempty"`

	run *results.Run // the run that determines the state, if any
}

// Status says whether a plan's recovery is proven. Its JSON form is the output of `firedrill status --json`.
type Status struct {
	Schema  int             `json:"schema"`
	Kind    string          `json:"kind"`
	Time    time.Time       `json:"time"`
	Plan    string          `json:"plan"`
	Verdict harness.Verdict `json:"verdict"`

	Drills        []Row `json:"drills"`
	Rehearsal     Row   `json:"rehearsal"`
	RestoreTime   Row   `json:"restore_time"`
	RecoveryPoint Row   `json:"recovery_point"`
	ClusterDiff   Row   `json:"cluster_diff"`
	GameDay       Row   `json:"game_day"`

	MissingRuns      []Row     `json:"missing_runs,omitempty"`
	WithoutRunbook   []string  `json:"without_runbook,omitempty"`
	OutdatedStarters []Starter `json:"outdated_starters,omitempty"`
	Unreadable       []string  `json:"unreadable,omitempty"` // files and directories that were skipped
	Unfinished       []string  `json:"unfinished,omitempty"` // directories of newer drills that have only a timeline
	Next             string    `json:"next"`

	plan   *Plan
	stored *results.Collection
}

// Compute returns the status of a plan. It evaluates only the evidence of the runs that decide it. If plan is nil, the status can
// be used only for Record.
func Compute(ctx context.Context, plan *Plan, stored *results.Collection, now time.Time) (*Status, error) {
	s := &Status{Schema: 1, Kind: "status", Time: now, Unreadable: stored.Unreadable, plan: plan, stored: stored}
	gaps := findGaps(stored.Runs)
	s.MissingRuns = missingRuns(stored.Runs, gaps)
	if plan == nil {
		return s, nil
	}
	s.Plan = plan.Path
	s.WithoutRunbook = plan.WithoutRunbook
	s.OutdatedStarters = plan.Outdated

	latest := s.latestDrills()
	deciding := slices.Concat(slices.Collect(maps.Values(latest))...)
	for _, run := range stored.Runs {
		if run.Rehearsal != nil {
			deciding = append(deciding, run)
		}
	}
	gameDay := s.lastGameDay()
	if gameDay != nil {
		deciding = append(deciding, gameDay)
	}
	if err := stored.Judge.Evaluate(ctx, deciding...); err != nil {
		return nil, err
	}

	for _, planned := range plan.Drills {
		s.Drills = append(s.Drills, s.drillRow(planned, latest[keyOf(&planned)], gaps))
	}
	s.addSkippedDrills()
	s.Rehearsal = s.rehearsalRow()
	s.RestoreTime = s.restoreTimeRow()
	s.RecoveryPoint = s.recoveryPointRow()
	s.ClusterDiff = s.clusterDiffRow()
	s.GameDay = s.gameDayRow(gameDay)
	s.Verdict = s.verdict()
	s.Next = s.nextCommand()
	return s, nil
}

// checks returns the rows that are not drills.
func (s *Status) checks() []Row {
	return []Row{s.Rehearsal, s.RestoreTime, s.RecoveryPoint, s.ClusterDiff, s.GameDay}
}

// isOpen reports whether a row prevents a pass. The checks other than drills are optional, so they need not have run.
func (r Row) isOpen() bool {
	if r.State == NeverRun || r.State == Changed {
		return r.Disaster != ""
	}
	return r.State != Passed && !r.Ignored
}

func (s *Status) verdict() harness.Verdict {
	rows := slices.Concat(s.Drills, s.checks())
	switch {
	case slices.ContainsFunc(rows, func(r Row) bool { return r.State == Failed && r.isOpen() }):
		return harness.Violated
	case slices.ContainsFunc(rows, Row.isOpen):
		return harness.Inconclusive
	}
	return harness.Held
}

// last returns the newest run that matches, or nil.
func (s *Status) last(matches func(*results.Run) bool) *results.Run {
	for _, run := range slices.Backward(s.stored.Runs) {
		if matches(run) {
			return run
		}
	}
	return nil
}

// lastOrFailed is like last, but does not let an inconclusive run hide the failure before it.
func (s *Status) lastOrFailed(matches func(*results.Run) bool) *results.Run {
	conclusive := s.last(func(run *results.Run) bool { return matches(run) && run.Verdict() != harness.Inconclusive })
	if conclusive != nil && conclusive.Verdict() == harness.Violated {
		return conclusive
	}
	return s.last(matches)
}

var stateOfVerdict = map[harness.Verdict]State{harness.Held: Passed, harness.Violated: Failed, harness.Inconclusive: Inconclusive}

// rowOf returns the row of an evaluated run, which may be nil.
func rowOf(name string, run *results.Run) Row {
	if run == nil {
		return Row{Name: name, State: NeverRun}
	}

	row := Row{Name: name, State: stateOfVerdict[run.Verdict()], Time: run.Started(), Evidence: run.File, run: run}
	switch {
	case run.Absence == results.Deleted:
		row.State = Missing
		row.Detail = fmt.Sprintf("the %s run %s", row.stateOfRun(), run.Absence)
	case run.Absence != "":
		row.State = Missing
		row.Detail = "the run " + string(run.Absence)
	case run.Damage != nil:
		row.Detail = "damaged evidence: " + words.FirstLine(run.Damage.Error())
	case row.State != Passed:
		row.Detail = reasonOf(run)
	}
	return row
}

// stateOfRun returns the state that the row's run had when it ended.
func (r Row) stateOfRun() State { return stateOfVerdict[r.run.Verdict()] }

// reasonOf says why a run did not pass.
func reasonOf(run *results.Run) string {
	var findings []harness.Finding
	strict := false
	switch {
	case run.Rehearsal != nil:
		findings = run.Rehearsal.Findings
	case run.Sweep != nil:
		for _, t := range run.Sweep.Targets {
			findings = append(findings, harness.Finding{Check: t.Target, Kind: harness.Promise, Verdict: t.Verdict, Detail: t.Detail})
		}
	case run.Drill.Cause != nil:
		return run.Drill.Cause.Text
	default:
		findings = run.Drill.Findings
		strict = run.Drill.Strict
	}

	for _, f := range findings {
		isUnmetPremise := f.Kind == harness.Premise && f.Verdict != harness.Held
		if isUnmetPremise || (f.CountsAsPromise(strict) && f.Verdict == run.Verdict()) {
			return f.Check + ": " + words.FirstLine(f.Detail)
		}
	}
	return ""
}
