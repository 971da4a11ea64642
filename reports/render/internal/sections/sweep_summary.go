package sections

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// These limits keep the summary of any sweep on two printed pages.
const (
	maxSummaryRows  = 10
	maxSummaryItems = 3   // of a list
	maxSummaryText  = 240 // characters of an item
	maxSummaryName  = 40  // characters of a runbook's name in the table
	maxChartRows    = 5
)

const fullResult = "The full result (--verbose or --html)"

// restoreTimes returns a row for each configuration. If there are too many, it keeps the slowest.
func restoreTimes(r policy.Result) Section {
	t := NumberTable("Restore times", "database", "recovery", "members", "value size", "runs counted", "median", "worst", "data moved", "longest backup")
	t.Columns[1].Kind = WordCell
	t.Tag = "measured"
	t.About = "The recovery time: how long clients were without service, excluding harness overhead."

	shown := slices.Clone(r.Summaries)
	if len(shown) > maxSummaryRows {
		slices.SortStableFunc(shown, func(a, b policy.Summary) int {
			return cmp.Or(cmp.Compare(b.Unrecovered, a.Unrecovered), cmp.Compare(b.RecoveryTime.Worst, a.RecoveryTime.Worst))
		})
		shown = shown[:maxSummaryRows]
		t.Note = fmt.Sprintf("These are the %d slowest of %d configurations. %s lists all of them.", len(shown), len(r.Summaries), fullResult)
	}

	for _, s := range shown {
		t.AddRow(s.Size.String(),
			ifVaried(r.Sweep.Recoveries(), words.Clip(s.Procedure, maxSummaryName)),
			ifVaried(r.Sweep.Members, strconv.Itoa(s.Members)),
			ifVaried(r.Sweep.ValueSizes, sizeCell(int64(s.ValueSize))),
			fmt.Sprintf("%d of %d", s.Counted, s.Runs), cell(s.RecoveryTime.P50), worstRestore(r, s),
			movedCell(largestAt(r, s.Point, policy.Run.MovedBytes)), cell(largestAt(r, s.Point, policy.Run.LongestBackup)))
	}
	return t.compact()
}

// ifVaried returns the text if the sweep has several values of a setting, and otherwise "".
func ifVaried[T any](values []T, text string) string {
	if len(values) < 2 {
		return ""
	}
	return text
}

// worstRestore shows the slowest counted run or, if none counts, the slowest excluded one.
func worstRestore(r policy.Result, s policy.Summary) string {
	var slowest int64
	for _, run := range r.Runs {
		if run.Point == s.Point {
			slowest = max(slowest, run.RecoveryTime())
		}
	}
	if s.Counted == 0 && slowest > 0 {
		return cell(slowest) + excludedMark
	}
	if s.RecoveryTime.Of < s.Counted {
		return "no recovery observed"
	}
	return cell(s.RecoveryTime.Worst)
}

// largestAt returns the largest value of a figure in the counted runs of a configuration.
func largestAt(r policy.Result, point policy.Point, figure func(policy.Run) int64) (largest int64) {
	for _, run := range r.Runs {
		if run.Point == point && run.Counts() {
			largest = max(largest, figure(run))
		}
	}
	return largest
}

func movedCell(bytes int64) string {
	if bytes == 0 {
		return ""
	}
	return sizeCell(bytes)
}

// abridged returns the section with the first few items of its list.
func (s Section) abridged() Section {
	if more := len(s.List) - maxSummaryItems; more > 0 {
		s.List = s.List[:maxSummaryItems]
		s.Note = fmt.Sprintf("%s lists %d more.", fullResult, more)
	}
	s.List = lists.Map(s.List, func(item string) string { return words.Clip(item, maxSummaryText) })
	return s
}
