package render_test

import (
	"errors"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/etcd-firedrill/firedrill/fixtures/browser"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func drillsPage(t *testing.T, drills []render.Outcome) string {
	t.Helper()
	var b strings.Builder
	if err := render.HTML(&b, drills); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func sweepPage(t *testing.T, result policy.Result, worst *reports.Report) string {
	t.Helper()
	text, err := render.SweepHTML(result, worst)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// body is a page without its style sheet and patterns, which are files already.
func body(text string) string {
	text = regexp.MustCompile(`(?s)<style>.*</style>`).ReplaceAllString(text, "<style></style>")
	return regexp.MustCompile(`(?s)<svg class="patterns".*?</defs></svg>`).ReplaceAllString(text, "")
}

func TestHTML(t *testing.T) {
	golden(t, "drill.html", body(drillsPage(t, one(restored()))), 0)
	golden(t, "drills.html", body(drillsPage(t, outcomes())), 0)
	golden(t, "sweep.html", body(sweepPage(t, swept(5, true), nil)), 0)
}

// pages are pages of all kinds, and of what they must cope with.
func pages(t *testing.T) map[string]string {
	worst := restored()
	return map[string]string{
		"drill":                      drillsPage(t, one(restored())),
		"drills":                     drillsPage(t, outcomes()),
		"empty report":               drillsPage(t, one(reports.Report{Schema: 1, Scenario: "nothing-seen"})),
		"script":                     drillsPage(t, one(scripted())),
		"runbook":                    drillsPage(t, one(stopped())),
		"crowded runbook":            drillsPage(t, one(crowded(stopped()))),
		"hostile runbook":            drillsPage(t, one(poisoned(attack, stopped()))),
		"no drill":                   drillsPage(t, nil),
		"sweep":                      sweepPage(t, swept(5, true), &worst),
		"nothing swept":              sweepPage(t, policy.Result{}, nil),
		"hostile drill":              drillsPage(t, one(hostile())),
		"hostile sweep":              sweepPage(t, poisoned(attack, swept(5, false)), nil),
		"record":                     recordPage(t),
		"record of a plan":           planRecordPage(t),
		"Kubernetes":                 drillsPage(t, one(disturbed())),
		"Kubernetes, several drills": drillsPage(t, append(one(disturbed()), one(withKubernetes())...)),

		"application":           drillsPage(t, one(keepingOrders(scripted()))),
		"harmed application":    drillsPage(t, append(one(losingOrders(restored())), one(keepingOrders(scripted()))...)),
		"hostile application":   drillsPage(t, one(poisoned(attack, losingOrders(gameDay())))),
		"sweep of application":  sweepPage(t, sweepLosingOrders(), nil),
		"record of application": recordOfOrders(t, losingOrders(restored())),

		"plan":              drillsPage(t, drilledPlan()),
		"cause":             drillsPage(t, one(diagnosed())),
		"search":            violatedSearchPage(t),
		"rehearsal":         rehearsalPage(t, goodRehearsal(), nil),
		"bad rehearsal":     rehearsalPage(t, badRehearsal(), nil),
		"hostile rehearsal": rehearsalPage(t, poisoned(attack, goodRehearsal()), nil),

		"game day":         drillsPage(t, played(t, gameDay())),
		"quiet game day":   drillsPage(t, played(t, quietDay())),
		"crowded game day": drillsPage(t, played(t, crowdedDay(20, 500))),
		"hostile game day": drillsPage(t, played(t, hostileDay())),
	}
}

// A page needs nothing from anywhere and runs nothing. Elements that are opened are
// closed, in order, and IDs are there once.
func TestPagesAreWellFormed(t *testing.T) {
	void := map[string]bool{"meta": true, "link": true, "br": true}
	for name, text := range pages(t) {
		for _, bad := range []string{"<script", "http://", "https://", "@import", "<img", "<iframe", "javascript:", "ZgotmplZ", "NaN", "+Inf", "-Inf", "%!"} {
			if strings.Contains(text, bad) {
				t.Errorf("%s: there is %q in it", name, bad)
			}
		}
		if !strings.Contains(text, `default-src 'none'`) {
			t.Errorf("%s: there is no content security policy", name)
		}
		ids := map[string]bool{}
		var open, refers []string
		z := html.NewTokenizer(strings.NewReader(text))
		for {
			kind := z.Next()
			if kind == html.ErrorToken {
				if !errors.Is(z.Err(), io.EOF) {
					t.Errorf("%s: %v", name, z.Err())
				}
				break
			}
			token := z.Token()
			switch kind {
			case html.StartTagToken:
				if !void[token.Data] {
					open = append(open, token.Data)
				}
			case html.EndTagToken:
				if len(open) == 0 || open[len(open)-1] != token.Data {
					t.Fatalf("%s: </%s> closes %v", name, token.Data, open)
				}
				open = open[:len(open)-1]
			}
			for _, a := range token.Attr {
				switch a.Key {
				case "id":
					if ids[a.Val] {
						t.Errorf("%s: two elements have the ID %s", name, a.Val)
					}
					ids[a.Val] = true
				case "aria-labelledby":
					refers = append(refers, strings.Fields(a.Val)...)
				case "href":
					if anchor, ok := strings.CutPrefix(a.Val, "#"); ok {
						refers = append(refers, anchor)
					}
				}
			}
		}
		if len(open) > 0 {
			t.Errorf("%s: %v stay open", name, open)
		}
		for _, id := range refers {
			if !ids[id] {
				t.Errorf("%s: nothing has the ID %s", name, id)
			}
		}
	}
}

// WCAG AA, in both schemes.
func TestPaletteHasContrast(t *testing.T) {
	css, err := os.ReadFile("html/page.css")
	if err != nil {
		t.Fatal(err)
	}
	browser.Legible(t, string(css),
		browser.Letters("ink muted", "paper card wash held-tint violated-tint open-tint"),
		browser.Letters("held violated open a", "paper card"),
		browser.Letters("held", "held-tint"),
		browser.Letters("violated", "violated-tint"),
		browser.Letters("open", "open-tint"),
		browser.Shapes("a b c d e edge held violated open", "card"),
	)
}
