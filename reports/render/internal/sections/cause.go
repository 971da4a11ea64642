package sections

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Cause continues a result's sentence, if that names the cause of the verdict.
type Cause struct {
	Where   string // "restore.sh:12 on db-1"; "": no step is known to have brought it about
	Command string // or the name of a task
	Remedy  string
	File    string // with Line, the place for the tools of CI; "": it is not known
	Line    int
}

// Step returns the place with its command.
func (c Cause) Step() string {
	if c.Where == "" || c.Command == "" {
		return c.Where + c.Command
	}
	return c.Where + ": " + c.Command
}

// Reason returns one paragraph that says why a result did not hold; "" if it held.
func (r Result) Reason() string {
	if r.Cause == nil {
		return r.Because
	}
	parts := []string{r.Sentence}
	if r.Cause.Where != "" {
		parts = append(parts, "Where: "+r.Cause.Where+".")
	}
	if r.Cause.Remedy != "" {
		parts = append(parts, "To do: "+r.Cause.Remedy)
	}
	return strings.Join(parts, " ")
}

// explain puts the cause of a drill's verdict into its header, and the finding that shows it.
func explain(result *Result, r reports.Report) {
	decisive := decisiveOf(r)
	result.Because, result.Others = because(r.Verdict, decisive), otherFindings(r, decisive)
	if c := r.Cause; c != nil {
		result.Sentence = fullStop(c.Text)
		result.Cause = &Cause{Where: where(c.Place, c.Step, c.Host), Command: words.FirstLine(c.Command), Remedy: c.Remedy, File: c.File, Line: c.Line}
	}
}

// decisiveOf returns the finding that shows a drill's cause, or else the one that decided its verdict.
func decisiveOf(r reports.Report) *harness.Finding {
	for i, f := range r.Findings {
		if r.Cause != nil && f.Check == r.Cause.Check && f.Verdict == harness.Violated {
			return &r.Findings[i]
		}
	}
	return decisiveFinding(r.Verdict, r.Findings, r.Strict)
}

func where(place string, step int, host string) string {
	if place == "" && step > 0 {
		place = fmt.Sprintf("step %d", step)
	}
	if host != "" {
		place += " on " + host
	}
	return strings.TrimSpace(place)
}

func fullStop(text string) string { return strings.TrimSuffix(text, ".") + "." }

// maxOthers is how many other violated promises a header names.
const maxOthers = 2

// otherFindings sums up the promises that did not hold, besides the decisive finding.
func otherFindings(r reports.Report, decisive *harness.Finding) string {
	var violated, parts []string
	unjudged := 0
	for i, f := range r.Findings {
		switch {
		case &r.Findings[i] == decisive || !promised(f, r.Strict) || f.Verdict == harness.Held:
		case f.Verdict == harness.Violated && r.Verdict == harness.Violated: // without its premise, a violation proves nothing
			violated = append(violated, f.Check)
		default:
			unjudged++
		}
	}
	if len(violated) > 0 {
		parts = append(parts, "violated: "+words.Few(violated, maxOthers, len(violated)))
	}
	if unjudged > 0 {
		parts = append(parts, words.Count(unjudged, "promise")+" not judged")
	}
	return strings.Join(parts, "; ")
}
