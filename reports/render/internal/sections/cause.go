package sections

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Cause has the location and remedy for the cause that Result.Sentence describes.
type Cause struct {
	Line   Observation // Subject and Quote are empty if the responsible step is unknown
	Remedy string
}

// reasonRoom keeps a reason short enough for the cell of a table.
var reasonRoom = Room{Letters: 200, Down: 1, Changes: 1}

// Reason returns one paragraph that says why a result did not pass; "" if it passed.
func (r Result) Reason() string {
	if r.Cause == nil && r.Observations == nil {
		return r.Because
	}
	r = r.Shortened(reasonRoom)
	parts := []string{fullStop(r.Because)}
	add := func(o Observation) {
		if text := strings.Trim(o.Head()+"; "+o.Result, "; "); text != "" {
			parts = append(parts, words.Capital(o.Name)+": "+fullStop(text))
		}
	}
	if c := r.Cause; c != nil {
		parts[0] = r.Sentence
		add(c.Line)
		add(Observation{Name: "to do", Subject: c.Remedy})
	}
	for _, o := range r.Observations {
		add(o)
	}
	return strings.Join(parts, " ")
}

// point sets the source location for CI annotations, unless one is already set.
func (r *Result) point(file string, line int) {
	if r.File == "" {
		r.File = file
		r.Line = line
	}
}

// explain adds the cause, the observations and the decisive finding to a drill's header.
func explain(result *Result, r reports.Report) {
	decisive := decisiveOf(r)
	result.Because = because(r.Verdict, decisive)
	result.Others = otherFindings(r, decisive)
	if c := r.Cause; c != nil {
		line := Observation{Name: nameWhere, Subject: where(c.Place, c.Step, c.Host), Quote: words.FirstLine(c.Command)}
		result.Sentence = fullStop(c.Text)
		result.Cause = &Cause{Line: line, Remedy: c.Remedy}
		result.point(c.File, c.Line)
	}
	observe(result, r)
	if r.Verdict == harness.Violated && decisive != nil && repeatsFacts(*decisive, r) {
		result.Because = otherFindings(r, nil)
		result.Others = ""
	}
	result.Observations = append(hazardAdvice(r, decisive), result.Observations...)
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

// maxOthers is how many other violated required checks a header names.
const maxOthers = 2

// otherFindings sums up the required checks that did not pass, besides the decisive finding.
func otherFindings(r reports.Report, decisive *harness.Finding) string {
	var violated, parts []string
	unjudged := 0
	for i, f := range r.Findings {
		switch {
		case &r.Findings[i] == decisive || !f.CountsAsPromise(r.Strict) || f.Verdict == harness.Held:
		case f.Verdict == harness.Violated && r.Verdict == harness.Violated: // a violation counts only if the preconditions were met
			violated = append(violated, f.Check)
		default:
			unjudged++
		}
	}
	if len(violated) > 0 {
		parts = append(parts, harness.Violated.Word()+": "+words.Few(violated, maxOthers, len(violated)))
	}
	if unjudged > 0 {
		parts = append(parts, words.Count(unjudged, "check")+" not evaluated")
	}
	return strings.Join(parts, "; ")
}
