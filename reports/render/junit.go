package render

import (
	"encoding/xml"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

type junitSuites struct {
	XMLName xml.Name `xml:"testsuites"`
	junitTotals
	Suites []junitSuite `xml:"testsuite"`
}

type junitSuite struct {
	Name string `xml:"name,attr"`
	junitTotals
	Cases []junitCase `xml:"testcase"`
}

type junitTotals struct {
	Tests    int    `xml:"tests,attr"`
	Failures int    `xml:"failures,attr"`
	Errors   int    `xml:"errors,attr"`
	Time     string `xml:"time,attr"`
}

type junitCase struct {
	junitID
	Time       string          `xml:"time,attr"`
	File       string          `xml:"file,attr,omitempty"`
	Line       int             `xml:"line,attr,omitempty"`
	Properties []junitProperty `xml:"properties>property"`
	Failure    *junitProblem   `xml:"failure"`
	Error      *junitProblem   `xml:"error"`
	Skipped    *junitProblem   `xml:"skipped"`
	Out        string          `xml:"system-out,omitempty"`
}

// junitID is the name by which CI tells test cases apart.
type junitID struct {
	Name  string `xml:"name,attr"`
	Class string `xml:"classname,attr"`
}

type junitProperty struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value,attr"`
}

type junitProblem struct {
	Type    string `xml:"type,attr"`
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

// JUnit writes drills as a JUnit file, one test case each, one suite. A failed drill
// is a failure of type "failed". Inconclusive is a failure too, of type
// "inconclusive", because most dashboards show skipped cases as green.
// An internal error is a JUnit error. Times are in seconds.
//
// GitLab knows a test case by its job, class and name, and shows only the first of equal ones
// (https://docs.gitlab.com/ci/testing/unit_test_reports). It compares each with the same case of the target branch,
// so the name of a repetition has its number, and not its seed.
func JUnit(w io.Writer, outcomes []Outcome) error {
	suite := junitSuite{Name: "firedrill"}
	total := 0.0
	taken := map[junitID]bool{}
	drills := legibleOutcomes(outcomes)
	titles := sections.Titles(drills)
	for i, drill := range drills {
		o := Outcome(drill)
		c := junitOf(o)
		for n := repetition(o); c.Name == "" || taken[c.junitID]; n++ {
			c.Name = numbered(titles[i], n)
		}
		taken[c.junitID] = true
		total += o.Took.Seconds()
		suite.Cases = append(append(suite.Cases, c), notTried(o, c.Class)...)
		if drill.LacksSecondTime() {
			id := junitID{Name: numbered(titles[i]+sections.SecondTime, repetition(o)), Class: c.Class}
			suite.Cases = append(suite.Cases, junitCase{junitID: id, Time: seconds(0),
				Skipped: &junitProblem{Type: "not tried", Message: "the first recovery did not pass"}})
		}
	}
	for _, disaster := range sections.WithoutRunbook(drills) {
		skipped := &junitProblem{Type: "not tried", Message: "the plan has no runbook for this disaster"}
		suite.Cases = append(suite.Cases, junitCase{Name: disaster, Class: suite.Cases[0].Class, Time: seconds(0), Skipped: skipped})
	}
	suite.Time = seconds(total)
	return writeJUnit(w, suite)
}

// notTried returns a skipped case for each complication that a batch left out, if this is its last drill.
func notTried(o Outcome, class string) (cases []junitCase) {
	for _, name := range harness.Complications() {
		if b := o.Report.Batch; b != nil && b.Drill == b.Drills() && b.NotTried[name] != "" {
			id := junitID{Name: o.Scenario + " with " + string(name), Class: class}
			cases = append(cases, junitCase{junitID: id, Time: seconds(0), Skipped: &junitProblem{Type: "not tried", Message: b.NotTried[name]}})
		}
	}
	return cases
}

// repetition returns which repetition of its scenario a drill is, from 1. A shard may contain only later repetitions.
func repetition(o Outcome) int {
	if b := o.Report.Batch; b != nil {
		return b.Repetition(b.Drill)
	}
	return 1
}

// numbered is the name of the n-th run of a scenario.
func numbered(scenario string, n int) string {
	if n == 1 {
		return scenario
	}
	return fmt.Sprintf("%s (%d)", scenario, n)
}

// writeJUnit counts the cases of a suite, and writes it.
func writeJUnit(w io.Writer, suite junitSuite) error {
	suite.Tests = len(suite.Cases)
	for _, c := range suite.Cases {
		if c.Failure != nil {
			suite.Failures++
		}
		if c.Error != nil {
			suite.Errors++
		}
	}
	text, err := xml.MarshalIndent(junitSuites{junitTotals: suite.junitTotals, Suites: []junitSuite{suite}}, "", "  ")
	if err == nil {
		_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	}
	if err != nil {
		return fmt.Errorf("write the JUnit file: %w", err)
	}
	return nil
}

func junitError(err error) *junitProblem {
	return &junitProblem{Type: sections.Broke, Message: fold(err.Error(), Width)[0], Text: err.Error()}
}

func junitOf(o Outcome) junitCase {
	c := junitCase{
		Class: "firedrill." + o.Runtime, Time: seconds(o.Took.Seconds()),
	}
	for _, a := range o.Report.ApplicationFigures() {
		c.Properties = append(c.Properties, junitProperty{"application " + a.Name, ApplicationsLine(a)})
	}
	if o.Seed != 0 { // seeds begin at 1; a drill that nobody ran has none
		c.Properties = append(c.Properties, junitProperty{"seed", fmt.Sprint(o.Seed)})
	}
	if o.Err != nil {
		c.Error = junitError(o.Err)
		return c
	}
	c.Properties = append(c.Properties, junitProperty{"verdict", o.Report.Verdict.Word()})
	if m := o.Report.VersionMismatch; m != nil {
		c.Properties = append(c.Properties, junitProperty{"other etcd", m.String()})
	}
	if o.Report.Directory != "" {
		c.Properties = append(c.Properties, junitProperty{"directory", o.Report.Directory})
	}
	result := sections.Drill(sections.Outcome(o), "", sections.Text)
	summary := Style{}.text(result)
	c.File = result.File
	c.Line = result.Line
	if why := result.Reason(); why != "" {
		c.Failure = &junitProblem{Type: o.Report.Verdict.Word(), Message: why, Text: summary}
		return c
	}
	c.Out = summary
	return c
}

func seconds(s float64) string { return fmt.Sprintf("%.3f", s) }

// RehearsalJUnit writes a rehearsal as a JUnit file, with one test case for each required check. As in JUnit, inconclusive is a
// failure too. If broke is not nil, there is no verdict, and the file has one case with that error.
func RehearsalJUnit(w io.Writer, r reports.Rehearsal, took time.Duration, broke error) error {
	r = legible(r)
	broke = legible(broke)
	suite := junitSuite{Name: "firedrill rehearse", Time: seconds(took.Seconds())}
	class := "firedrill.rehearse"
	if r.Runtime != "" {
		class += "." + r.Runtime
	}
	if broke != nil {
		suite.Cases = []junitCase{{Name: "rehearse", Class: class, Time: suite.Time, Error: junitError(broke)}}
		return writeJUnit(w, suite)
	}
	for i, f := range r.Findings {
		c := junitCase{Name: f.Check, Class: class, Time: seconds(0), Properties: []junitProperty{{"claim", f.Claim}}}
		if i == 0 { // the first case has the whole result
			result := sections.Rehearsal(r)
			c.Time = suite.Time
			c.Properties = append(c.Properties, junitProperty{"snapshot", result.Title}, junitProperty{"verdict", r.Verdict.Word()})
			c.Out = Style{}.text(result)
		}
		if f.Verdict != harness.Held {
			var text strings.Builder
			text.WriteString(f.Claim + "\n" + f.Detail)
			for _, o := range f.Offending {
				text.WriteString("\n- " + o)
			}
			c.Failure = &junitProblem{Type: f.Verdict.Word(), Message: f.Detail, Text: text.String()}
		}
		suite.Cases = append(suite.Cases, c)
	}
	return writeJUnit(w, suite)
}
