package render_test

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode"

	"golang.org/x/net/html"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/reports/trend"
)

// attack is a text that pages take for something else. evil is one that spreadsheets, terminals, CI runners and Markdown
// would each take for something else too.
const (
	attack = `"><script>alert('x')</script><img src=x onerror=alert(1)>`
	evil   = "=1+1" + attack + "\x1b]0;owned\x07\u009b2J\u202egnp.exe\r::error::x\n::add-mask::x ::stop-commands::x ##[group]x ##vso[task.complete]x" +
		" [x](x:y) www.example.com &#64;all @all #1 |"
)

// poisoned returns a copy in which this is every text.
func poisoned[T any](text string, value T) T {
	return poison(text, reflect.ValueOf(&value).Elem()).Interface().(T)
}

func poison(text string, v reflect.Value) reflect.Value {
	out := reflect.New(v.Type()).Elem()
	out.Set(v)
	switch v.Kind() {
	case reflect.String:
		out.SetString(text)
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				out.Field(i).Set(poison(text, v.Field(i)))
			}
		}
	case reflect.Pointer:
		if !v.IsNil() {
			out.Set(reflect.New(v.Type().Elem()))
			out.Elem().Set(poison(text, v.Elem()))
		}
	case reflect.Slice:
		out.Set(reflect.MakeSlice(v.Type(), v.Len(), v.Len()))
		for i := range v.Len() {
			out.Index(i).Set(poison(text, v.Index(i)))
		}
	case reflect.Map: // known names stay, so that what belongs to them is shown
		out.Set(reflect.MakeMap(v.Type()))
		for key, value := range v.Seq2() {
			out.SetMapIndex(key, poison(text, value))
			out.SetMapIndex(poison(text, key), poison(text, value))
		}
	}
	return out
}

func hostile() reports.Report { return poisoned(attack, disturbed()) }

// obeyed is what GitHub's runner takes for a command in a line.
var obeyed = regexp.MustCompile(`^[\s\p{Z}]*::[a-z-]+.*::|##(vso)?\[`)

// Whatever people, hosts and files say, every output shows it as text.
func TestHostileTextStaysText(t *testing.T) {
	written := func(write func(io.Writer) error) string {
		var b bytes.Buffer
		if err := write(&b); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	drill, rehearsal, sweep := poisoned(evil, disturbed()), poisoned(evil, goodRehearsal()), poisoned(evil, swept(5, true))
	drill.Verdict, rehearsal.Verdict = harness.Violated, harness.Violated
	drill.Cause, drill.Lacks = poisoned(evil, diagnosed().Cause), poisoned(evil, lacking(drill, false).Lacks)
	facts := poisoned(evil, stopped())
	drill.StoppedAt, drill.Facts, drill.Sources = facts.StoppedAt, facts.Facts, facts.Sources
	broke := one(drill)
	broke[0].Err, broke[0].Scenario, broke[0].Runtime = errors.New(evil), evil, evil
	compared := poisoned(evil, trend.Compare([]trend.Source{nights(t, "a", 0), nights(t, "b", 900)}))
	outputs := map[string]string{
		"progress":      render.Style{}.Progress(harness.Event{At: time.Second, Host: evil, Text: evil}),
		"summary":       render.Style{}.Summary(drill),
		"table":         render.Style{}.Table(broke),
		"rehearsal":     render.Style{}.Rehearsal(rehearsal),
		"sweep":         render.Style{}.Sweep(sweep),
		"trend":         render.Style{}.Trend(compared),
		"drill.md":      render.Markdown(one(drill)),
		"broke.md":      render.Markdown(broke),
		"drills.md":     render.Markdown(append(one(drill), one(drill)...)),
		"drills":        render.Style{}.Table(one(drill)),
		"sweep.md":      render.SweepMarkdown(sweep),
		"trend.md":      render.TrendMarkdown(compared),
		"game day.md":   render.Markdown(played(t, hostileDay())),
		"drill.html":    drillsPage(t, one(drill)),
		"broke.html":    drillsPage(t, broke),
		"sweep.html":    sweepPage(t, sweep, &drill),
		"game day.html": drillsPage(t, played(t, hostileDay())),
		"record.html": written(func(w io.Writer) error {
			all := []document.Document{{Drill: &drill}, {Rehearsal: &rehearsal}, {Sweep: &sweep}}
			return render.RecordHTML(w, render.Record{Exercises: all, Operator: evil})
		}),
		"sweep.csv":     written(func(w io.Writer) error { return render.SweepCSV(w, sweep) }),
		"sweep.xml":     written(func(w io.Writer) error { return render.SweepJUnit(w, sweep) }),
		"drill.xml":     written(func(w io.Writer) error { return render.JUnit(w, broke) }),
		"rehearsal.xml": written(func(w io.Writer) error { return render.RehearsalJUnit(w, rehearsal, time.Second, nil) }),
		"drill.json":    written(func(w io.Writer) error { return render.JSON(w, drill) }),

		"drills.html":           drillsPage(t, append(one(drill), broke...)),
		"rehearsal.html":        rehearsalPage(t, rehearsal, nil),
		"broken rehearsal.html": rehearsalPage(t, rehearsal, errors.New(evil)),
	}
	for name, text := range outputs {
		t.Run(name, func(t *testing.T) {
			if !strings.Contains(text, "owned") {
				t.Errorf("the text is not shown:\n%s", text)
			}
			for line := range strings.Lines(text) {
				if at := strings.IndexFunc(strings.TrimRight(line, "\n"), func(r rune) bool { return !unicode.IsGraphic(r) && r != '\t' && r != '\u2060' }); at >= 0 {
					t.Errorf("it prints %q", line[at:min(len(line), at+10)])
				}
				if command := obeyed.FindString(line); command != "" {
					t.Errorf("a CI runner obeys %q", command)
				}
			}
			switch {
			case strings.HasSuffix(name, ".md"):
				inertMarkdown(t, text)
			case strings.HasSuffix(name, ".html"):
				inertHTML(t, text)
			case strings.HasSuffix(name, ".csv"):
				inertCSV(t, text)
			}
		})
	}
}

// inertMarkdown wants no link, element, mention or reference outside of code.
func inertMarkdown(t *testing.T, text string) {
	words := withoutCode(text)
	for _, bad := range []string{"<script", "<img", "[x](", "www.example", "@all", "&#64;", " #1"} {
		if strings.Contains(words, bad) {
			t.Errorf("there is %q outside of code in\n%s", bad, words)
		}
	}
}

// inertHTML wants that neither an element nor an attribute came of the text.
func inertHTML(t *testing.T, text string) {
	z := html.NewTokenizer(strings.NewReader(text))
	for z.Next() != html.ErrorToken {
		token := z.Token()
		if token.Data == "script" || token.Data == "img" {
			t.Errorf("it became the element <%s>", token.Data)
		}
		for _, a := range token.Attr {
			if strings.HasPrefix(a.Key, "on") {
				t.Errorf("it became the attribute %s", a.Key)
			}
		}
	}
}

// inertCSV wants that no cell is a formula.
func inertCSV(t *testing.T, text string) {
	lines, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range lines {
		for i, cell := range line {
			if cell != "" && strings.ContainsAny(cell[:1], "=+-@\t\r") {
				t.Errorf("%s is the formula %q", lines[0][i], cell)
			}
		}
	}
}
