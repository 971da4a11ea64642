package sections

import (
	"html/template"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/reports/render/internal/chart"
)

// Output is where a result is shown. It decides how many sections the result has.
type Output int

// The outputs. Those up to Text are plain text, and the others are documents.
const (
	Screen   Output = iota // text that fits a terminal's screen
	Text                   // all of the text
	Markdown               // a pull request, or the summary of a CI job
	HTML
)

// Result is a header and its sections. A result without a title has no header.
type Result struct {
	ID            string // the target of links in HTML
	Verdict, Tone string // the word, and the harness.Verdict that gives its colour
	Title         string
	Setting       string        // continues the title: "on process, etcd 3.7.3"
	Sentence      string        // the outcome, for a reader who does not know etcd
	Cause         *Cause        // nil if no cause is known
	Observations  []Observation // the facts of a violated drill
	File          string        // with Line, the location for CI annotations; "" if unknown
	Line          int
	Because       string   // the finding that decided a verdict other than held
	Others        string   // the other required checks that did not pass, in one line
	Hazards       string   // those that were present in a drill that did not pass; only on a screen, which has no section for them
	Remedy        string   // for that finding, if no cause is known; only in HTML
	OtherEtcd     string   // the versions of the drill and of the user's nodes, if they differ
	NeverRan      string   // the commands of a runbook that the drill's machines could not run
	Assumed       string   // the conditions that the drill provided
	Assumptions   []string // the same as a list, for HTML
	NotVaried     string   // the variations of a disaster that were not tested
	Remarks       []string // shown only in HTML and Markdown
	Sections      []Section
	Folded        bool   // HTML shows only the verdict, title and sentence until expanded
	But           string // caveats, shown even when the result is collapsed
	Markup        bool   // the sections are written in Markdown, and are escaped already
}

// Section is one part of a result. All fields are optional, and writers print them in this order.
// A section that has nothing but a heading is left out.
type Section struct {
	Title, Tag, About string // the heading

	Paragraphs []string
	Legend     []LegendEntry // only in HTML
	Pictures   []Picture     // only in HTML
	Columns    []Column
	Rows       []Row
	Source     []SourceLine // only in HTML
	Findings   []Finding
	List       []string
	Figures    []Figure
	Warnings   []Fact
	Facts      []Fact
	Verbatim   []Fact // paths and commands, which are never wrapped
	Link       Fact   // the path of another page; only in HTML
	Note       string
	Sections   []Section
	Results    []Result

	Class string // in HTML: "columns", "debrief", "folded", "computed", "conditions", "overview", "timeline" or "small-pictures"
	// Appendix collapses a top-level section in HTML and Markdown. It appears in print only if the reader has expanded it.
	Appendix bool
}

// Empty reports whether a section has nothing but a heading.
func (s Section) Empty() bool {
	parts := len(s.Paragraphs) + len(s.Pictures) + len(s.Rows) + len(s.Findings) + len(s.List) + len(s.Figures) + len(s.Warnings) +
		len(s.Source) + len(s.Facts) + len(s.Verbatim) + len(s.Note) + len(s.Results)
	return parts == 0 && !slices.ContainsFunc(s.Sections, func(s Section) bool { return !s.Empty() })
}

// folded returns an inner section of which HTML shows only the title until it is expanded.
func (s Section) folded() Section {
	s.Class = "folded"
	return s
}

// Fact is a value with its name.
type Fact struct{ Name, Value string }

// Figure is a measured value. An HTML report shows it as a card.
type Figure struct {
	Name, Value string
	Class       string   // CSS classes of the value: "none" if it is not a number, and "bad" or "unknown"
	Notes       []string // text that follows the value
}

// Line returns the value, followed by the notes.
func (f Figure) Line() string { return strings.TrimSpace(f.Value + " " + strings.Join(f.Notes, "; ")) }

// Finding is a verdict on one subject, with its evidence.
type Finding struct {
	Word, Tone     string // as Verdict and Tone of a Result
	Subject, Check string // either may be empty
	Detail         string
	Claim          string // only in HTML
	Offending      []string
	Todo           string // firedrill's own advice, with `code` in it
}

// Name returns the subject, followed by the check in brackets.
func (f Finding) Name() string {
	if f.Subject != "" && f.Check != "" {
		return f.Subject + " (" + f.Check + ")"
	}
	return f.Subject + f.Check
}

// Picture is a chart with its texts.
type Picture struct {
	Caption, Text string
	SVG           template.HTML // package chart has escaped its text
	Axis          string        // the title of the horizontal axis
}

// LegendEntry explains one paint of a chart.
type LegendEntry struct {
	Form  chart.Form
	Paint chart.Paint
	Text  string
}

// Column is a column of a section's table.
type Column struct {
	Name string
	Kind Kind
}

// Kind is the type of a column's content. It determines alignment, wrapping and escaping, and is the cells' CSS class.
type Kind string

// The kinds of column.
const (
	HeadingCell Kind = "heading" // the subject of the row
	NumberCell  Kind = "n"
	WordCell    Kind = "keep" // never wrapped
	TextCell    Kind = "said" // sentences
	NameCell    Kind = "whom" // names of people
	CommandCell Kind = "typed"
	VerdictCell Kind = "outcome"
)

// Row is a row of a section's table. The fields after Cells are only for HTML.
type Row struct {
	Cells  []string
	Failed bool
	Link   string        // the ID to which the first cell links
	Bars   template.HTML // drawn after the cells
}

// NumberTable returns a section whose table has a column of subjects, and then columns of numbers.
func NumberTable(title, subject string, numbers ...string) Section {
	s := Section{Title: title, Columns: []Column{{subject, HeadingCell}}}
	for _, name := range numbers {
		s.Columns = append(s.Columns, Column{name, NumberCell})
	}
	return s
}

// AddRow adds a row to the table.
func (s *Section) AddRow(cells ...string) { s.Rows = append(s.Rows, Row{Cells: cells}) }

// addFact adds a fact, unless it has no value.
func (s *Section) addFact(name, value string) {
	if value != "" {
		s.Facts = append(s.Facts, Fact{name, value})
	}
}

// compact removes the columns that are empty in every row.
func (s Section) compact() Section {
	for i := len(s.Columns) - 1; i >= 0 && len(s.Rows) > 0; i-- {
		if !slices.ContainsFunc(s.Rows, func(r Row) bool { return r.Cells[i] != "" }) {
			s = s.withoutColumn(i)
		}
	}
	return s
}

func (s Section) withoutColumn(i int) Section {
	s.Columns = slices.Delete(s.Columns, i, i+1)
	for j := range s.Rows {
		s.Rows[j].Cells = slices.Delete(s.Rows[j].Cells, i, i+1)
	}
	return s
}
