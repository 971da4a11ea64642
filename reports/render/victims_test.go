package render_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// struckInTurn returns a drill for each letter: held, violated, inconclusive, broke or missing. They strike db-1, db-2, db-3, db-1 and so on.
func struckInTurn(verdicts string) (drills []render.Outcome) {
	for i, letter := range verdicts {
		if letter == 'm' {
			drills = append(drills, render.Outcome{Scenario: "member-lost", Err: errors.New("its report is missing")})
			continue
		}
		host := harness.HostName(1 + i%3)
		r := reports.Report{
			Scenario: "member-lost", Cluster: "./ours",
			Verdict: map[rune]harness.Verdict{'h': harness.Held, 'v': harness.Violated, 'i': harness.Inconclusive}[letter],
			Victims: &harness.VictimsRecord{Hosts: []string{host}, Subject: host, Predicate: "is lost", Choices: 3, Varied: true, Leader: "m2"},
		}
		if letter == 'b' {
			r.Victims.Subject = "db-" + host[1:]
			drills = append(drills, render.Outcome{Scenario: r.Scenario, Err: errors.New("the agent is lost"), Report: reports.Report{Victims: r.Victims}})
			continue
		}
		for _, n := range []string{"1", "2", "3"} {
			r.RealHosts = append(r.RealHosts, reports.RealHost{Host: "m" + n, Names: []string{"db-" + n}})
		}
		drills = append(drills, render.Outcome{Scenario: r.Scenario, Report: r})
	}
	return drills
}

func TestOneSentenceSumsUpAllVictims(t *testing.T) {
	for verdicts, want := range map[string]string{
		"hhh":    "Passes no matter which host is lost.",
		"vhh":    "Passes unless db-1 is lost.",
		"vhv":    "Passes only if db-2 is lost.",
		"vvv":    "Fails no matter which host is lost.",
		"hhhhvh": "Passes unless db-2 is lost.",
		"hh":     "Passes if db-1 or db-2 is lost. Some choices of victim hosts have no result.",
		"vih":    "Fails if db-1 is lost. Passes if db-3 is lost. Some choices of victim hosts have no result.",
		"bhhhhh": "Passes if db-2 or db-3 is lost. Some choices of victim hosts have no result.",
		"hhhmhh": "Some choices of victim hosts have no result.",
	} {
		drills := struckInTurn(verdicts)
		for _, text := range []string{render.Style{Width: 200}.Table(drills), render.Markdown(drills)} {
			if !strings.Contains(text, "\n"+want+"\n") || !strings.Contains(text, "member-lost (db-1 is lost)") {
				t.Errorf("%s: want the line %q and a row for each victim, got\n%s", verdicts, want, text)
			}
		}
	}
}

func TestAResultNamesWhatWasNotVaried(t *testing.T) {
	for want, change := range map[string]func(*reports.Report){
		"db-1 is lost, db-2 is the leader, the disaster occurs once; try --victim each and --twice": func(r *reports.Report) { r.Victims.Varied = false },
		"the disaster occurs once; try --twice":                                                     func(*reports.Report) {},
		"the disaster occurs once":                                                                  func(r *reports.Report) { r.Batch = &harness.Batch{Plan: "digest"} },
		"":                                                                                          func(r *reports.Report) { r.Occurrence = harness.FirstTime },
	} {
		r := struckInTurn("h")[0].Report
		change(&r)
		_, rest, _ := strings.Cut(render.Style{Width: 200}.Summary(r), "not varied")
		if got, _, _ := strings.Cut(rest, "\n"); strings.TrimSpace(got) != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyAVerboseResultNamesWhatWasNotVaried(t *testing.T) {
	r := struckInTurn("h")[0].Report
	for _, text := range []string{render.Style{Brief: true}.Summary(r), render.Style{}.Short(r)} {
		if strings.Contains(text, "not varied") {
			t.Errorf("want no line about variations, got:\n%s", text)
		}
	}
}

func TestAPlansPageOmitsWhatWasNotVaried(t *testing.T) {
	for plan, want := range map[string]bool{"": true, "digest": false} {
		drills := struckInTurn("h")[:1]
		drills[0].Report.Batch = &harness.Batch{Plan: plan}
		var page strings.Builder
		if err := render.HTML(&page, drills); err != nil {
			t.Fatal(err)
		}
		for _, text := range []string{page.String(), render.Markdown(drills)} {
			if got := strings.Contains(text, "ot varied"); got != want {
				t.Errorf("with the plan %q, the page names what was not varied: got %t, want %t", plan, got, want)
			}
		}
	}
}
