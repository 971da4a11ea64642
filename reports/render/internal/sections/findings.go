package sections

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/checkdoc"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// findingKinds are the sections of findings, in order.
var findingKinds = []struct {
	kind        harness.FindingKind
	noun, about string
}{
	{harness.Promise, "required check", "These checks must pass after the recovery."},
	{harness.Hazard, "hazard", "Risks that remain after the recovery. They do not affect the verdict."},
	{harness.Premise, "precondition", "If a precondition is not met, the drill is inconclusive."},
}

// maxOffending is how many offending operations Markdown lists for a finding.
const maxOffending = 5

// findingsOf returns a section for each kind of finding, with failures first. Screen and Markdown output only count the passed
// checks. If one finding decided the verdict, HTML and Markdown hide the other required checks.
func findingsOf(findings []harness.Finding, strict bool, out Output, decisive *harness.Finding) []Section {
	short := out == Screen || out == Markdown
	var sections []Section
	var counts []string
	for _, k := range findingKinds {
		s := Section{Title: words.Capital(k.noun) + "s", About: k.about}
		if k.kind == harness.Hazard && strict {
			s.About = "Risks that remain after the recovery. In strict mode, a hazard fails the drill unless you accept it."
		}
		var held []Finding
		for _, f := range findings {
			switch {
			case f.Kind != k.kind || isInherent(f): // inherentOf shows those
			case f.Verdict == harness.Held:
				f.Offending = nil
				held = append(held, findingOf(f, strict))
			default:
				f.Offending = examples(f.Offending, out)
				shown := findingOf(f, strict)
				if slices.Contains(revisionHazards, f.Check) && slices.ContainsFunc(findings, isBrokenPromise) {
					shown.Todo = ""
				}
				s.Findings = append(s.Findings, shown)
			}
		}
		if out == Screen && len(s.Findings) == 0 {
			s.Title = ""
			s.About = ""
		}
		all := len(held) + len(s.Findings)
		word := findingWord(k.kind, harness.Held)
		if !short {
			s.Tag = fmt.Sprintf("%d of %d %s", len(held), all, word)
			s.Findings = append(s.Findings, held...)
		} else if all > 0 {
			counts = append(counts, fmt.Sprintf("%d of %s %s", len(held), words.Count(all, k.noun), word))
		}
		if k.kind == harness.Promise && decisive != nil && out > Text {
			s = collapseOthers(s, *decisive, out)
		}
		sections = append(sections, s)
		if k.kind == harness.Hazard {
			sections = append(sections, inherentOf(findings, strict, out)...)
		}
	}
	if out == Screen {
		counts = append(counts, "see --verbose")
	}
	return append(sections, Section{Note: strings.Join(counts, "; ")})
}

// collapseOthers keeps only the decisive finding in a section. HTML keeps the others in a collapsed subsection.
func collapseOthers(s Section, decisive harness.Finding, out Output) Section {
	isDecisive := func(f Finding) bool { return f.Check == decisive.Check && f.Detail == decisive.Detail }
	if out == HTML {
		s.Sections = []Section{{Title: "Other required checks", Class: "folded", Findings: slices.DeleteFunc(slices.Clone(s.Findings), isDecisive)}}
	}
	s.Findings = lists.Filter(s.Findings, isDecisive)
	return s
}

// examples returns the offending operations for which an output has room.
func examples(offending []string, out Output) []string {
	switch more := len(offending) - maxOffending; {
	case out == Screen:
		return nil
	case out == Markdown && more > 0:
		return append(offending[:maxOffending:maxOffending], fmt.Sprintf("and %d more", more))
	}
	return offending
}

func findingOf(f harness.Finding, strict bool) Finding {
	shown := Finding{Word: findingWord(f.Kind, f.Verdict), Tone: f.Verdict.String(), Check: f.Check, Detail: f.Detail, Claim: f.Claim, Offending: f.Offending}
	if !f.Kind.IsRisk() {
		return shown
	}
	shown.Subject = hazardSubjects[f.Check]
	if f.Verdict == harness.Violated {
		shown.Todo = hazardRemedy(f.Check)
		if !f.CountsAsPromise(strict) {
			shown.Tone = harness.Inconclusive.String() // worth knowing, but not a violation
		}
	}

	if f.Accepted && f.Verdict == harness.Violated {
		shown.Word = "accepted"
		shown.Todo = ""
	}
	if f.Accepted && f.Verdict == harness.Inconclusive {
		shown.Detail += " (accepted)"
	}
	return shown
}

// isPresentWeakness reports whether a finding is a hazard that is present, and that the procedure could avoid.
func isPresentWeakness(f harness.Finding) bool {
	return f.Kind == harness.Hazard && f.Verdict == harness.Violated && !isInherent(f)
}

func isBrokenPromise(f harness.Finding) bool {
	return f.Kind == harness.Promise && f.Verdict == harness.Violated
}

func isInherent(f harness.Finding) bool {
	return f.Kind.IsRisk() && inherentHazards[f.Check] != ""
}

// inherentOf returns the section of the notes, if the output shows one. A screen and Markdown show a note only if it is present in
// a strict drill. Older reports have a hazard instead, which may have decided their verdict.
func inherentOf(findings []harness.Finding, strict bool, out Output) []Section {
	short := out == Screen || out == Markdown
	s := Section{Title: "Behaviour of etcd", About: "etcd behaves this way regardless of the procedure."}
	for _, f := range lists.Filter(findings, isInherent) {
		if short && (!strict || f.Verdict == harness.Held || (f.Kind == harness.Note && f.Verdict == harness.Inconclusive)) {
			continue
		}

		shown := findingOf(f, strict)
		if out != Text && !f.CountsAsPromise(strict) {
			shown.Todo = ""
		}
		if short && !f.CountsAsPromise(strict) && f.Verdict == harness.Violated { // one line is enough
			shown = Finding{Word: shown.Word, Tone: shown.Tone, Check: f.Check, Detail: inherentHazards[f.Check]}
		}
		s.Findings = append(s.Findings, shown)
	}

	if len(s.Findings) == 0 {
		return nil
	}
	return []Section{s}
}

// findingWord returns the word for a verdict. Hazards are not requirements, so they are "present" or "absent".
func findingWord(kind harness.FindingKind, v harness.Verdict) string {
	if kind == harness.Note && v == harness.Violated {
		return "note"
	}
	if kind.IsRisk() {
		return [...]string{harness.Inconclusive: "unknown", harness.Held: "absent", harness.Violated: "present"}[v]
	}
	return v.Word()
}

// explainCommand returns the command that explains a decisive finding, if there is one and the manual has its check.
func explainCommand(decisive *harness.Finding) []Fact {
	if decisive == nil {
		return nil
	}
	if _, ok := checkdoc.Find(decisive.Check); !ok {
		return nil
	}
	return []Fact{{"help", "firedrill explain " + decisive.Check}}
}
