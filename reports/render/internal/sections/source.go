package sections

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// SourceLine is a line of a runbook, with its observations.
type SourceLine struct {
	Number  int
	Text    string
	Mark    string // such as "caused the failure" or "stopped here"; "" for most lines
	Took    string
	Exits   []SourceExit
	Effects []Observation
}

// SourceExit is the result of a line on one or several hosts.
type SourceExit struct {
	Text   string
	Failed bool
}

// effectRoom keeps a line's effects from pushing the next line out of sight.
var effectRoom = Room{Letters: 300, DiffLetters: 120, DiffLines: 4}

// sourcesOf returns the runbook's source files. All files are collapsed if the drill passed. Otherwise only the first file and
// files with a marked line are expanded. A library's files are always collapsed, and those without a mark share one entry.
func sourcesOf(r reports.Report) Section {
	s := Section{Title: "The runbook"}
	library := Section{Title: "Files of the library"}.folded()
	for i, source := range r.Sources {
		file := Section{Title: source.Name, Source: sourceLines(r, source)}
		if source.Cut {
			file.Note = "The rest of the file is not shown."
		}

		marked := lists.Find(file.Source, func(l SourceLine) bool { return l.Mark != "" })
		inLibrary := i > 0 && strings.Contains("/"+source.Name, "/lib/")
		switch {
		case inLibrary && marked == nil:
			library.Sections = append(library.Sections, file.folded())
		case inLibrary:
			file.Title += fmt.Sprintf(": line %d %s", marked.Number, marked.Mark)
			s.Sections = append(s.Sections, file.folded())
		case r.Verdict == harness.Held || (i > 0 && marked == nil):
			s.Sections = append(s.Sections, file.folded())
		default:
			s.Sections = append(s.Sections, file)
		}
	}
	s.Sections = append(s.Sections, library)
	return s
}

func sourceLines(r reports.Report, source reports.Source) (lines []SourceLine) {
	for text := range strings.Lines(source.Text) {
		number := len(lines) + 1
		lines = append(lines, SourceLine{Number: number, Text: strings.TrimRight(text, "\n"), Mark: markOf(r, harness.PlaceFrame{File: source.Name, Line: number}.String())})
	}
	for _, ran := range source.Lines {
		if ran.Line < 1 || ran.Line > len(lines) {
			continue
		}
		l := &lines[ran.Line-1]
		l.Exits = exitsOf(ran.Exits)
		if ran.Took > 0 {
			l.Took = human(ran.Took)
		}
		for _, g := range groupEffects(ran.Effects) {
			effect := Observation{Subject: effectWords(g.Effect) + onHosts(g.hosts), Quote: g.Name}
			if g.Change == harness.ChangeModified { // the lines of a new file are usually in the runbook
				effect.Diff = diffOf(g.Effect)
			}
			l.Effects = append(l.Effects, effect.Shortened(effectRoom))
		}
	}
	return lines
}

func markOf(r reports.Report, line string) string {
	switch isCause := r.Cause != nil && harness.ParsePlace(r.Cause.Place).IsWithin(line); {
	case isCause && r.Verdict == harness.Violated:
		return "caused the failure"
	case isCause:
		return "may have caused the failure"
	case r.StoppedAt != nil && harness.ParsePlace(r.StoppedAt.Place).IsWithin(line):
		return "stopped here"
	}
	return ""
}

// exitsOf returns each result once, with its hosts.
func exitsOf(exits []reports.LineExit) []SourceExit {
	resultOf := func(e reports.LineExit) SourceExit {
		switch e.Outcome {
		case harness.StepSkipped, harness.StepUnfinished, harness.StepUnchanged:
			return SourceExit{Text: string(e.Outcome), Failed: e.Outcome == harness.StepUnfinished}
		case harness.StepIgnored:
			return SourceExit{Text: fmt.Sprintf("exit %d (ignored)", e.ExitCode)}
		}
		return SourceExit{Text: fmt.Sprint("exit ", e.ExitCode), Failed: e.ExitCode != 0}
	}
	return lists.Map(lists.Distinct(exits, resultOf), func(result SourceExit) SourceExit {
		onHost := lists.Filter(exits, func(e reports.LineExit) bool { return e.Host != "" && resultOf(e) == result })
		result.Text += onHosts(lists.Map(onHost, func(e reports.LineExit) string { return e.Host }))
		return result
	})
}

// inSource reports whether the runbook's source shows a location.
func inSource(r reports.Report, place string) bool {
	at := harness.ParsePlace(place).Innermost()
	return at.Line > 0 && slices.ContainsFunc(r.Sources, func(s reports.Source) bool { return !s.Cut && s.Name == at.File })
}
