package render

import (
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// SweepCSV writes a header and one row per run. Times are whole milliseconds, and unobserved values are empty. snapshot_ms to
// upload_ms refer to the restored backup, and longest_backup_ms is their sum for the longest backup. fetch_ms to restore_ms
// refer to the slowest host; sweep.json has every backup and host. unrecovered_ms is a lower bound of the downtime, if service
// was still down at the end. Untested combinations of procedure and cluster size have no rows. Text that a spreadsheet would
// treat as a formula is prefixed with an apostrophe. Each declared application has two columns: its outage, if all of it was
// observed, and its lost records.
// If the drills ran a different etcd version than the user's nodes, a last column has the nodes' version.
func SweepCSV(to io.Writer, r policy.Result) error {
	r = legible(r)
	header := []string{
		"policy", "interval", "time_scale", "runtime", "etcd_version", "procedure", "members", "value_size_bytes", "size_bytes",
		"number", "seed", "started", "verdict", "counted", "broke", "failed", "unfit", "took_ms", "database_bytes", "keys",
	}
	for _, phase := range policy.Phases() {
		header = append(header, string(phase)+"_ms")
	}
	header = append(header, "recovered_ms", "unrecovered_ms", "acked_writes", "lost_writes", "lost_ms", "backup_age_ms", "bound_ms", "exceeded", "drill", "longest_backup_ms")
	applications := applicationsOf(r)
	for _, name := range applications {
		header = append(header, "outage_of_"+name+"_ms", "lost_records_of_"+name)
	}
	var nodes []string
	if m := r.VersionMismatch; m != nil {
		header = append(header, "nodes_etcd_version")
		nodes = []string{csvText(m.Nodes)}
	}
	w := csv.NewWriter(to)
	lines := [][]string{header}
	for _, run := range r.Runs {
		lines = append(lines, slices.Concat(csvLine(r, run), applicationCells(run, applications), nodes))
	}
	if err := w.WriteAll(lines); err != nil {
		return fmt.Errorf("write the sweep of %s as CSV: %w", r.Policy.Name, err)
	}
	return nil
}

func applicationsOf(r policy.Result) (names []string) {
	for _, run := range r.Runs {
		for _, app := range run.Applications {
			names = append(names, app.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func applicationCells(run policy.Run, names []string) []string {
	cells := make([]string, 2*len(names))
	for _, app := range run.Applications {
		first := 2 * slices.Index(names, app.Name)
		if !app.AtLeast {
			cells[first] = strconv.FormatInt(app.Outage, 10)
		}
		if r := app.Records; r != nil && r.Unknown == "" {
			cells[first+1] = strconv.FormatInt(r.Lost, 10)
		}
	}
	return cells
}

func csvLine(r policy.Result, run policy.Run) []string {
	verdict := run.Verdict.String()
	if run.Broke != "" {
		verdict = "broke"
	}
	line := []string{
		csvText(r.Policy.Name), r.Policy.Interval.String(), strconv.FormatFloat(r.Sweep.TimeScale, 'g', -1, 64), csvText(r.Runtime), csvText(r.Etcd),
		csvText(run.Procedure), strconv.Itoa(run.Members), strconv.Itoa(run.ValueSize), strconv.FormatInt(int64(run.Size), 10),
		strconv.Itoa(run.Number), strconv.FormatInt(run.Seed, 10), run.Started.UTC().Format(time.RFC3339), verdict, strconv.FormatBool(run.Counts()),
		csvText(run.Broke), csvText(strings.Join(run.Failed, " ")), csvText(strings.Join(run.Unfit, "; ")), strconv.FormatInt(run.Took, 10), seen(run.DatabaseBytes), seen(run.Keys),
	}
	for _, phase := range policy.Phases() {
		line = append(line, seen(run.Phases[phase]))
	}
	line = append(line, seen(run.Recovered), seen(run.Unrecovered))
	if l := run.Loss; l != nil {
		whole := func(n int64) string { return strconv.FormatInt(n, 10) }
		line = append(line, whole(l.AckedWrites), whole(l.LostWrites), whole(l.LostMS), seen(l.AgeMS), whole(l.BoundMS))
		return append(line, strconv.FormatBool(l.Exceeded()), csvText(run.Drill), seen(run.LongestBackup()))
	}
	return append(line, "", "", "", "", "", "", csvText(run.Drill), seen(run.LongestBackup()))
}

// csvText escapes text that a spreadsheet would treat as a formula: see "CSV injection" at OWASP.
func csvText(text string) string {
	if text != "" && strings.ContainsAny(text[:1], "=+-@\t\r\n") {
		return "'" + text
	}
	return text
}

// seen formats n, or returns "" for 0, which means not observed.
func seen(n int64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatInt(n, 10)
}
