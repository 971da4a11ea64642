package render_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

const stoppedSource = `#!/bin/bash
etcdctl member remove "$id"
sed -i s/=new/=old/ /etc/default/etcd
systemctl start etcd || exit
echo done
`

// stopped is a violated drill without a cause, and with each kind of fact.
func stopped() reports.Report {
	r := restored()
	r.Verdict = harness.Violated
	r.Findings = []harness.Finding{finding(harness.Promise, harness.Violated, "procedure-completed", "run.sh:4 failed: Job for etcd.service failed")}
	r.StoppedAt = &reports.Stop{Place: "run.sh:4", File: "ops/run.sh", Line: 4, Host: "db-2", Command: "systemctl start etcd", ExitCode: 1, Output: "Job for etcd.service failed"}
	r.Facts = &reports.Facts{FailedChange: &reports.FailedChange{
		Place: "run.sh:2", File: "ops/run.sh", Line: 2, Host: "db-2", Command: "etcdctl member remove 5a", ExitCode: 1, Output: "Error: member not found",
	}}
	edit := reports.SourceLine{Line: 3, Took: 4}
	for _, host := range []string{"db-2", "db-3"} {
		e := reports.Effect{
			Host: host, Object: harness.ObjectConfiguration, Name: "/etc/default/etcd", Change: harness.ChangeModified,
			Removed: []string{"STATE=new"}, Added: []string{"STATE=old"}, Place: "run.sh:3",
		}
		r.Facts.Down = append(r.Facts.Down, reports.Down{Host: host, Program: "etcd", LastWords: "invalid value old", LastChange: &e})
		edit.Effects, edit.Exits = append(edit.Effects, e), append(edit.Exits, reports.LineExit{Host: host, Outcome: harness.StepSucceeded})
	}
	failed := []reports.LineExit{{Host: "db-2", Outcome: harness.StepFailed, ExitCode: 1}}
	r.Sources = []reports.Source{{Name: "run.sh", Text: stoppedSource, Lines: []reports.SourceLine{{Line: 2, Took: 40, Exits: failed}, edit, {Line: 4, Took: 1200, Exits: failed}}}}
	r.Steps = []reports.Step{{Number: 1, Name: "run run.sh"}, {Number: 2, Name: "etcdctl member remove", Place: "run.sh:2"}}
	return r
}

func TestEveryFormatHasEachFactOnce(t *testing.T) {
	for format, text := range beginnings(t, stopped()) {
		if format == "JUnit" {
			_, text, _ = strings.Cut(text, "The recovery did not finish") // its message comes first
		}
		rest := text
		for _, want := range []string{
			"etcdctl member remove 5a", "member not found", "run.sh:4 on db-2", "Job for etcd.service failed",
			"etcd on db-2 and db-3", "invalid value old", "run.sh:3 on db-2 and db-3", "/etc/default/etcd", "- STATE=new", "STATE=old", "procedure-completed",
		} {
			var found bool
			if _, rest, found = strings.Cut(rest, want); !found || strings.Count(text, want) > 1 {
				t.Errorf("%s: %q is missing, out of order or repeated in\n%s", format, want, text)
				break
			}
		}
	}
}

func TestFactsDoNotRepeatTheCause(t *testing.T) {
	g := NewWithT(t)
	r := stopped()
	r.Cause = &reports.Cause{Text: "etcd exits: invalid value old.", Check: "procedure-completed", Place: "run.sh:2", Host: "db-2", Command: `etcdctl member remove "$id"`}
	text := render.Style{Brief: true}.Summary(r)
	g.Expect(text).To(ContainSubstring("  where       run.sh:2 on db-2: etcdctl member remove 5a\n              exit status 1: Error: member not found\n\n"))
	for _, once := range []string{"run.sh:2", "invalid value old", "stopped at"} {
		g.Expect(strings.Count(text, once)).To(Equal(1), "%s in\n%s", once, text)
	}

	r.Cause.Place, r.Cause.Host, r.Cause.Command = "", "", ""
	text = render.Style{Brief: true}.Summary(r)
	g.Expect(text).NotTo(ContainSubstring("where"))
	g.Expect(strings.Count(text, "stopped at")).To(Equal(1), "%s", text)
}

func TestTheLineAtFaultKeepsTheHostOfItsCause(t *testing.T) {
	g := NewWithT(t)
	r := stopped()
	r.Cause = &reports.Cause{Text: "It failed on db-1: member not found.", Check: "procedure-completed", Place: "run.sh:2", Host: "db-1", Command: "etcdctl"}
	g.Expect(render.Style{Brief: true}.Summary(r)).To(And(ContainSubstring("where       run.sh:2 on db-1"), Not(ContainSubstring("run.sh:2 on db-2"))))

	r.Facts.FailedChange.Output = "Error: permission denied"
	g.Expect(render.Style{Brief: true}.Summary(r)).To(And(ContainSubstring("where       run.sh:2 on db-1"), ContainSubstring("failed      run.sh:2 on db-2")))
}

func TestEarlierEditsAreShownAndALongNewFileIsNot(t *testing.T) {
	r := stopped()
	r.Facts.Down[0].EarlierChanges = []reports.Effect{
		{Name: "/etc/default/etcd", Change: harness.ChangeModified, Added: []string{"PEERS=all"}, Place: "run.sh:2"},
		{Name: "/etc/default/etcd", Change: harness.ChangeCreated, Added: strings.Fields(strings.Repeat("COPIED=1 ", 30)), Place: "run.sh:1"},
	}
	NewWithT(t).Expect(render.Style{}.Summary(r)).To(And(ContainSubstring("+ PEERS=all"), ContainSubstring("run.sh:1 created"), Not(ContainSubstring("COPIED"))))
}

func TestCIGetsALineWithoutACause(t *testing.T) {
	g := NewWithT(t)
	t.Setenv("GITHUB_WORKSPACE", "")
	r := stopped()
	for _, line := range []int{4, 2} {
		var github, junit strings.Builder
		g.Expect(render.GitHubAnnotations(&github, one(r))).To(Succeed())
		g.Expect(render.JUnit(&junit, one(r))).To(Succeed())
		g.Expect(github.String()).To(And(HavePrefix("::error file=ops/run.sh,line=%d,", line), ContainSubstring("member not found"), ContainSubstring("invalid value old")))
		g.Expect(junit.String()).To(ContainSubstring(`file="ops/run.sh" line="%d"`, line))
		r.StoppedAt = nil // the runbook went on to its end
	}
}

// crowded returns a drill with seven members that are down, each with its own long words and large diff.
func crowded(r reports.Report) reports.Report {
	long := strings.Repeat("a long explanation ", 100)
	r.StoppedAt = &reports.Stop{Place: "run.sh:40", Command: long, ExitCode: 1, Output: long + "of the stop"}
	r.Facts = &reports.Facts{FailedChange: &reports.FailedChange{Place: "run.sh:20", Command: long, ExitCode: 1, Output: long + "of the failure"}}
	for i := range 7 {
		e := reports.Effect{Host: fmt.Sprint("db-", i), Object: harness.ObjectConfiguration, Name: "/etc/default/etcd", Change: harness.ChangeModified, Place: "run.sh:30"}
		for range 40 {
			e.Removed, e.Added = append(e.Removed, long+"before"), append(e.Added, long+"after "+e.Host)
		}
		r.Facts.Down = append(r.Facts.Down, reports.Down{Host: e.Host, Program: "etcd", LastWords: long + "of " + e.Host, LastChange: &e})
	}
	return r
}

func TestAScreenKeepsEachKindOfFactOfSevenMembers(t *testing.T) {
	text := render.Style{Brief: true, Width: 80}.Summary(crowded(stopped()))
	expectAScreen(t, text, 80)
	for _, want := range []string{"of the failure", "of the stop", "of db-0", "more are down", "before\n", "after db-0\n"} {
		NewWithT(t).Expect(strings.ReplaceAll(text, "\n              ", "\n")).To(MatchRegexp(strings.ReplaceAll(want, " ", `\s`)))
	}
}

func TestAPageShowsTheRunbookInThePlaceOfItsSteps(t *testing.T) {
	g := NewWithT(t)
	r := stopped()
	r.Cause = &reports.Cause{Text: "The state is wrong.", Check: "procedure-completed", Place: "run.sh:3"}
	page := body(drillsPage(t, one(r)))
	_, source, _ := strings.Cut(page, `<ol class="source">`)
	source, _, _ = strings.Cut(source, "</ol>")
	golden(t, "source.html", source, 0)
	g.Expect(page).NotTo(Or(ContainSubstring("Steps of the procedure"), ContainSubstring("<summary>run.sh")))

	r.Verdict, r.Cause = harness.Held, nil
	g.Expect(drillsPage(t, one(r))).To(ContainSubstring("<summary>run.sh"))
	r.Sources = nil
	g.Expect(drillsPage(t, one(r))).To(And(ContainSubstring("Steps of the procedure"), Not(ContainSubstring("The runbook</h2>"))))
}
