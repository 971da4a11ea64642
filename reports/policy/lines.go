package policy

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/outage"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// LineTime is the time that one run spent in a line of the runbook.
type LineTime struct {
	Place   string `json:"place"`
	Command string `json:"command"`
	Sleep   string `json:"sleep,omitempty"` // its fixed sleep
	Took    int64  `json:"took_ms"`
	// InOutage is the line's part of the outage. It is nil in runs of older versions.
	InOutage *int64 `json:"in_outage_ms,omitempty"`
}

// Line has the timings of one runbook line at each database size of a sweep.
type Line struct {
	Members   int    `json:"members"`
	ValueSize int    `json:"value_size"`
	Place     string `json:"place"`
	Command   string `json:"command"`
	Sleep     string `json:"sleep,omitempty"`
	// Sizes lists the database sizes that have a counted run, in ascending order. Took has the median time for each size.
	Sizes []Size  `json:"sizes_bytes"`
	Took  []int64 `json:"took_ms"`
	// PerGiB is computed from the smallest and the largest size. Absent: the line was not seen to grow.
	PerGiB int64 `json:"ms_per_gib,omitempty"`
}

// A line grows if every run of the largest size took longer than every run of the smallest, and the medians differ by this much.
const (
	minGrowthFactor = 1.5
	minGrowthMS     = 250
)

// PreparationTime returns the milliseconds between the alarm and the start of a runbook in system containers. In that time the drill
// replaces hosts, places backups and reads the disks.
func PreparationTime(report reports.Report) int64 {
	at := func(mark harness.Mark) int64 { return report.Moments[string(mark)] }
	alarm := max(at(harness.TookEffect), at(harness.Detected), at(harness.QuorumLost))
	return max(0, at(harness.ProcedureBegan)-alarm)
}

// noteRunbook adds the times of a runbook in system containers. The drill's preparation is subtracted, because it is not the runbook's.
func (r *Run) noteRunbook(report reports.Report) {
	r.Lines = lists.Map(report.Runbook.Times, func(l harness.LineTime) LineTime {
		return LineTime{Place: l.Place, Command: l.Command, Sleep: l.Sleep, Took: l.Took.Milliseconds()}
	})
	gaps := lists.Map(report.Gaps, func(gap reports.Gap) harness.Period {
		return harness.Period{From: duration(gap.From), To: duration(gap.To)}
	})
	for i, part := range outage.ByLine(report.Runbook, gaps) {
		r.Lines[i].InOutage = new(part.Milliseconds())
	}
	r.NetworkBytes = report.Runbook.NetworkBytes
	r.Prepared = min(PreparationTime(report), report.Phases.OutageOwn)
	r.Recovered = max(0, r.Recovered-r.Prepared)
	r.Unrecovered = max(0, r.Unrecovered-r.Prepared)
	r.note(Outage, r.Phases[Outage]-r.Prepared)
}

// LinesInOutage is like Lines, but has only the time during the outage. ok is false if a run of an older version lacks that time.
func (r Result) LinesInOutage() (lines []Line, ok bool) {
	r.Runs = slices.Clone(r.Runs)
	for i, run := range r.Runs {
		r.Runs[i].Lines = nil
		for _, l := range run.Lines {
			if l.InOutage == nil {
				return nil, false
			}
			l.Took = *l.InOutage
			if l.Took > 0 {
				r.Runs[i].Lines = append(r.Runs[i].Lines, l)
			}
		}
	}
	return r.lines(), true
}

// lines returns the lines of the runs that passed, because a runbook that fails skips some.
func (r Result) lines() (lines []Line) {
	timed := lists.Filter(r.Runs, func(run Run) bool { return run.Counts() && run.held() && len(run.Lines) > 0 })
	for _, curve := range lists.Distinct(timed, func(run Run) Point { return run.withoutSize() }) {
		runs := lists.Filter(timed, func(run Run) bool { return run.withoutSize() == curve })
		seen := map[string]bool{}
		for _, run := range slices.Backward(runs) { // the largest database has the most lines
			for _, l := range run.Lines {
				if !seen[l.Place] {
					seen[l.Place] = true
					lines = append(lines, lineOver(runs, l))
				}
			}
		}
	}
	return lines
}

// lineOver sums up a line in runs that differ only in their size.
func lineOver(runs []Run, l LineTime) Line {
	line := Line{Members: runs[0].Members, ValueSize: runs[0].ValueSize, Place: l.Place, Command: l.Command, Sleep: l.Sleep, Sizes: sizesOf(runs)}
	slices.Sort(line.Sizes)
	times := map[Size][]int64{}
	for _, run := range runs {
		in := cmp.Or(lists.Find(run.Lines, func(other LineTime) bool { return other.Place == l.Place }), &LineTime{})
		times[run.Size] = append(times[run.Size], in.Took)
	}
	line.Took = lists.Map(line.Sizes, func(size Size) int64 { return SpreadOf(times[size]).P50 })
	last := len(line.Sizes) - 1
	small := line.Sizes[0]
	large := line.Sizes[last]
	growth := line.Took[last] - line.Took[0]
	if min(len(times[small]), len(times[large])) < minGrowthRuns {
		return line
	}
	if slices.Min(times[large]) > slices.Max(times[small]) && growth >= minGrowthMS && float64(line.Took[last]) >= minGrowthFactor*float64(line.Took[0]) {
		line.PerGiB = int64(float64(growth) * gib / float64(large-small))
	}
	return line
}

// preparation returns a note on the harness overhead that the measurements exclude, or "".
func (r Result) preparation() string {
	var longest int64
	for _, run := range r.Runs {
		if run.Prepared > 0 {
			longest = max(longest, run.Prepared+run.Own)
		}
	}
	if longest == 0 {
		return ""
	}
	return fmt.Sprintf("the times of %s exclude up to %.1f s of harness overhead (the fault, and preparing hosts and backups); add your team's response time",
		r.Sweep.Runbook.Name(), float64(longest)/1000)
}
