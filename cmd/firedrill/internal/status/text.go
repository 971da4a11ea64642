package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// minLineWidth keeps a row readable on a narrow terminal, which then wraps it.
const minLineWidth = 80

// The ANSI colours of the states. The others are yellow.
var colours = map[State]string{Passed: "32", Failed: "31"}

// Text returns the status with one line for each row, so that a generated plan fits on a screen.
func (s *Status) Text(style render.Style) string {
	lines := []string{s.answer()}
	for _, row := range slices.Concat(s.Drills, s.checks()) {
		lines = append(lines, s.line(row, style))
	}
	for _, note := range s.notes() {
		lines = append(lines, oneLine(note.Name+": "+note.Value))
	}
	if i := slices.IndexFunc(s.Drills, func(r Row) bool { return r.State == Failed && r.run.HasEvidence() }); i >= 0 {
		lines = append(lines, oneLine("evidence of the first failure: "+s.Drills[i].Evidence))
	}
	return strings.Join(lines, "\n") + "\nnext: " + harness.Printable(s.Next) + "\n"
}

// answer returns the verdict in one sentence.
func (s *Status) answer() string {
	passed := 0
	for _, row := range s.Drills {
		if row.State == Passed {
			passed++
		}
	}
	word := map[harness.Verdict]string{harness.Held: "READY", harness.Violated: "NOT READY", harness.Inconclusive: "NOT PROVEN"}[s.Verdict]
	text := fmt.Sprintf("%s: %d of %s passed and current", word, passed, words.Count(len(s.Drills), "drill"))
	for _, row := range s.checks() {
		if row.isOpen() {
			text += "; " + row.Name + " " + string(row.State)
		}
	}

	var unchecked []string
	for _, row := range []Row{s.Rehearsal, s.ClusterDiff} { // only these look at production
		if s.Verdict == harness.Held && row.State != Passed {
			unchecked = append(unchecked, row.Name)
		}
	}
	if len(unchecked) > 0 {
		text += "; not checked: " + strings.Join(unchecked, ", ")
	}
	return text
}

func (s *Status) line(row Row, style render.Style) string {
	text := fmt.Sprintf("%-13s %7s  %s", row.State, s.age(row), oneLine(row.Name))
	if row.Name == s.ClusterDiff.Name && row.State == Passed { // its notes limit the pass, so they are not cut
		text += ": " + oneLine(row.Detail)
	} else if row.Detail != "" {
		width := max(cmp.Or(style.Width, render.Width), minLineWidth, len(text)+len(": 100.00 s"))
		text = words.Clip(text+": "+oneLine(row.Detail), width)
	}
	if style.Color {
		word := string(row.State)
		text = "\x1b[" + cmp.Or(colours[row.State], "33") + "m" + word + "\x1b[0m" + strings.TrimPrefix(text, word)
	}
	return text
}

// age returns the age of a row in the style of kubectl, or "" if it never ran.
func (s *Status) age(row Row) string {
	const day = 24 * time.Hour
	switch age := max(s.Time.Sub(row.Time), 0); {
	case row.Time.IsZero():
		return ""
	case age < time.Hour:
		return fmt.Sprintf("%dm ago", age/time.Minute)
	case age < 2*day:
		return fmt.Sprintf("%dh ago", age/time.Hour)
	default:
		return fmt.Sprintf("%dd ago", age/day)
	}
}

type note = struct{ Name, Value string }

// notes returns the facts that limit the status, but do not change its verdict.
func (s *Status) notes() (notes []note) {
	if len(s.WithoutRunbook) > 0 {
		notes = append(notes, note{"no runbook", strings.Join(s.WithoutRunbook, ", ")})
	}

	var outdated []string
	for _, generated := range s.OutdatedStarters {
		outdated = append(outdated, generated.Runbook)
	}
	if len(outdated) > 0 {
		notes = append(notes, note{"outdated template", strings.Join(outdated, ", ")})
	}

	if len(s.Unreadable) > 0 {
		notes = append(notes, note{"unreadable", strings.Join(s.Unreadable, ", ")})
	}
	if len(s.Unfinished) > 0 {
		notes = append(notes, note{"unfinished", strings.Join(s.Unfinished, ", ")})
	}
	if n := len(s.MissingRuns); n > 0 {
		notes = append(notes, note{"missing results", words.Count(n, "run") + ", which the record lists"})
	}
	if slices.ContainsFunc(s.Drills, func(r Row) bool { return r.State == Passed && !r.run.HasEvidence() }) {
		notes = append(notes, note{"assumed", "the reports that came without their evidence are unaltered"})
	}
	return notes
}

func oneLine(text string) string { return harness.Printable(strings.Join(strings.Fields(text), " ")) }
