package render_test

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
	checks "github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

func TestSummary(t *testing.T) {
	golden(t, "table.txt", render.Style{}.Table(outcomes()), render.Width)
	for name, r := range map[string]reports.Report{"held": restored(), "violated": violated(), "inconclusive": inconclusive()} {
		golden(t, "summary-"+name+".txt", render.Style{}.Summary(r), render.Width)
	}
}

// Colours change nothing but colours.
func TestColoursAddNoText(t *testing.T) {
	colours := regexp.MustCompile("\x1b\\[[0-9]+m")
	serving := false
	event := harness.Event{At: time.Second, Kind: harness.FaultEvent, Text: "kill", Serving: &serving}
	for name, shown := range map[string]func(render.Style) string{
		"summary":    func(s render.Style) string { return s.Summary(violated()) },
		"table":      func(s render.Style) string { return s.Table(outcomes()) },
		"progress":   func(s render.Style) string { return s.Progress(event) },
		"sweep":      func(s render.Style) string { return s.Sweep(swept(5, true)) },
		"comparison": func(s render.Style) string { return s.Comparison(*played(t, gameDay())[0].Comparison) },
	} {
		plain, coloured := shown(render.Style{}), shown(render.Style{Color: true})
		if diff := cmp.Diff(plain, colours.ReplaceAllString(coloured, "")); diff != "" || plain == coloured {
			t.Errorf("%s (-plain +coloured):\n%s", name, diff)
		}
	}
}

// On a terminal text is as wide as that, and nothing but a long word sticks out.
func TestNarrowTerminal(t *testing.T) {
	s := render.Style{Width: 60}
	var b strings.Builder
	b.WriteString(s.Table(outcomes()) + "\n" + s.Summary(violated()) + "\n" + s.Rehearsal(badRehearsal()))
	for _, width := range []int{60, 200} {
		s.Width = width
		for name, text := range map[string]string{"table": s.Table(outcomes()), "summary": s.Summary(violated()), "rehearsal": s.Rehearsal(goodRehearsal()), "sweep": s.Sweep(swept(5, true)), "list": s.List([]harness.Scenario{scenario()})} {
			widest := 0
			for line := range strings.Lines(text) {
				line = strings.TrimRight(line, "\n")
				n, last := utf8.RuneCountInString(line), utf8.RuneCountInString(line[:strings.LastIndex(" "+line, " ")])
				if widest = max(widest, n); last > width && !strings.Contains(line, "run again") {
					t.Errorf("%s: of %d columns a line has %d: %s", name, width, n, line)
				}
			}
			if width == 200 && name == "summary" && widest <= render.Width {
				t.Errorf("%s: no line is wider than %d columns", name, widest)
			}
		}
	}
	golden(t, "narrow.txt", b.String(), 0)
}

// A new hazard needs its words.
func TestEveryHazardHasARemedy(t *testing.T) {
	for _, sc := range append(scenarios.All(), harness.Scenario{Name: "a drill with Kubernetes", Hazards: checks.OfKubernetes()}) {
		for _, c := range sc.Hazards {
			text := render.Style{}.Summary(reports.Report{Findings: []harness.Finding{finding(harness.Hazard, harness.Violated, c.Name(), "it was seen")}})
			if !strings.Contains(text, "("+c.Name()+"): it was seen") || !strings.Contains(text, "to do: ") {
				t.Errorf("%s of %s has no words in hazardwords.go", c.Name(), sc.Name)
			}
		}
	}
}

// A restore into the wrong directory repeats revisions, although it has --bump-revision.
func TestRepeatedRevisionsBesideABrokenPromiseHaveNoRemedy(t *testing.T) {
	text := render.Style{}.Summary(reports.Report{Findings: []harness.Finding{
		finding(harness.Promise, harness.Violated, "cut-at-snapshot", "a key is absent"),
		finding(harness.Hazard, harness.Violated, "revisions-unique", "it was seen"),
	}})
	if !strings.Contains(text, "it was seen") || strings.Contains(text, "--bump-revision") {
		t.Errorf("got this, want the hazard without its remedy:\n%s", text)
	}
}

func TestProgress(t *testing.T) {
	up, down := true, false
	var b strings.Builder
	for _, e := range []harness.Event{
		{At: 12 * time.Millisecond, Kind: harness.DrillEvent, Text: "provision m1, m2, m3"},
		{At: 612 * time.Millisecond, Kind: harness.HostLine, Host: "m1", Text: "etcd started (pid 7)"},
		{At: 3200 * time.Millisecond, Kind: harness.FaultEvent, Text: "ruin the data directory on all-but(m1)", Serving: &up},
		{At: 3460 * time.Millisecond, Kind: harness.ServiceEvent, Text: "service lost", Serving: &down},
		{At: 4 * time.Second, Kind: harness.StepEvent, Host: "m1", Text: "step 3, start etcd with --force-new-cluster: exit 0 after 0.4 s, having printed what no terminal of eighty columns ever held in one line", Serving: &down},
		{At: 5 * time.Second, Kind: harness.WarningEvent, Text: "two\nlines", Serving: &up},
		{At: 1000 * time.Second, Kind: harness.DrillEvent, Text: "torn down"},
	} {
		b.WriteString(render.Style{}.Progress(e))
	}
	golden(t, "progress.txt", b.String(), render.Width)
}

func TestJUnit(t *testing.T) {
	var b bytes.Buffer
	if err := render.JUnit(&b, outcomes()); err != nil {
		t.Fatal(err)
	}
	golden(t, "junit.xml", b.String(), 0)
	d := xml.NewDecoder(&b)
	for {
		if _, err := d.Token(); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
	}
}

func TestJSONIsOneLineThatReadsBack(t *testing.T) {
	var b bytes.Buffer
	if err := render.JSON(&b, violated()); err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(b.String(), "\n"); n != 1 {
		t.Errorf("the report is %d lines", n)
	}
	got, err := reports.Decode(&b)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(violated(), got); diff != "" {
		t.Error(diff)
	}
}

func TestList(t *testing.T) {
	long := scenario()
	long.Name, long.Summary = "a-scenario", strings.Repeat("a long summary ", 12)
	golden(t, "list.txt", render.Style{}.List([]harness.Scenario{scenario(), long}), render.Width)
	if wide := (render.Style{Width: 80}).WideList([]harness.Scenario{scenario(), long}); strings.Count(wide, "\n") != 3 {
		t.Errorf("the wide list is not one line for each scenario:\n%s", wide)
	}
	var b bytes.Buffer
	if err := render.ListJSON(&b, []harness.Scenario{scenario()}); err != nil {
		t.Fatal(err)
	}
	golden(t, "list.json", b.String(), 0)
	var entries []render.Entry
	if err := json.Unmarshal(b.Bytes(), &entries); err != nil || len(entries) != 1 {
		t.Errorf("%d entries, %v", len(entries), err)
	}
}

// The short result has no finding that held.
func TestBriefSummary(t *testing.T) {
	var b strings.Builder
	for _, r := range []reports.Report{restored(), violated(), inconclusive()} {
		text := render.Style{Brief: true}.Summary(r)
		for _, f := range r.Findings {
			want := f.Verdict != harness.Held
			phrase := f.Detail
			if f.Kind == harness.Hazard {
				phrase = f.Check
			}
			if shown := strings.Contains(strings.Join(strings.Fields(text), " "), phrase); shown != want {
				t.Errorf("%s is %s, shown: %t, in\n%s", f.Check, f.Verdict, shown, text)
			}
		}
		b.WriteString(text + "\n")
	}
	b.WriteString(render.Style{Brief: true}.Summary(diagnosed()))
	golden(t, "summary-brief.txt", b.String(), render.Width)
}
