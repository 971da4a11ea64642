package sections

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// Sweep returns the sections of a sweep: its answer, the policy, its targets, the measurements, and the computed
// figures. A page also has charts, the worst run and every run. worst is nil if that run's report was not found.
func Sweep(r policy.Result, worst *reports.Report, out Output) Result {
	const computed = "computed, not measured"
	result := Result{Verdict: r.Verdict().String(), Tone: r.Verdict().String(), Title: "policy " + r.Policy.Name, OtherEtcd: otherEtcd(r.VersionMismatch)}
	result.Sentence = sweepAnswer(r)
	add := func(sections ...Section) { result.Sections = append(result.Sections, sections...) }

	groups := groupsOf(r)
	measured, runs := Section{Title: "Time and loss", Tag: "measured"}, Section{Title: "Every run", Tag: "measured"}
	lines := Section{Title: "Time by the size of the database", Tag: computed, Class: "computed small-pictures"}
	if len(r.Fits) > 0 {
		lines.About = "A straight line through each phase, by least squares. It holds only between the measured sizes. The residual is the typical distance of a figure from the line."
	}
	for _, g := range groups {
		measured.Sections = append(measured.Sections, g.overview(), g.spreads(), g.phases())
		measured.Sections = append(measured.Sections, g.runbookLines(r)...)
		lines.Sections = append(lines.Sections, g.fits(r)...)
		runs.Sections = append(runs.Sections, g.everyRun())
	}
	runs.About = "The first write and redundancy count from the strike."
	if len(groups) == 0 {
		measured.Note = "Nothing was measured yet."
	}
	lines.Warnings = lists.Map(r.Unfitted, func(why string) Fact { return Fact{"no line", why} })
	others := alternatives(r)
	others.Tag, others.Class = computed, "computed"

	if out != HTML {
		add(Section{Facts: sweepHead(r)}, targetsOf(r), runsToLookAt(r), measured, lines, others)
		return result
	}
	lines.Legend, lines.Pictures = fitsOf(r, groups)
	recovered, outage, loss := spreadsOf(r)
	add(recovered.chart(groups), targetsOf(r), runsToLookAt(r), Section{Title: "Policy and conditions", Facts: sweepHead(r)})
	add(loss.chart(groups), outage.chart(groups), recoveryStacks.chart(groups), backupStacks.chart(groups))
	add(measured, lines, others, worstRunOf(r, worst), runs)
	return result
}

func targetsOf(r policy.Result) Section {
	s := Section{Title: "Targets"}
	for _, t := range r.Targets {
		f := Finding{Word: t.Verdict.String(), Tone: t.Verdict.String(), Subject: t.Target, Detail: t.Detail}
		if figures := targetFigures(t); figures != "" {
			f.Subject += " (" + figures + ")"
		}
		s.Findings = append(s.Findings, f)
	}
	return s
}

func worstRunOf(r policy.Result, report *reports.Report) Section {
	s := Section{Title: "The worst run"}
	if report != nil {
		s.Results = []Result{Drill(Outcome{Report: *report}, "worst", HTML)}
	} else if run, ok := WorstRun(r); ok {
		s.Warnings = []Fact{{"no report", fmt.Sprintf("The timeline of %s is missing, because there was no report in %s. "+
			"Run firedrill policy --resume with the sweep's directory, in the place where the sweep ran.", runName(run), run.Directory)}}
	}
	return s
}

// WorstRun implements render.WorstRun.
func WorstRun(result policy.Result) (worst policy.Run, ok bool) {
	for _, run := range result.Runs {
		worse := cmp.Or(cmp.Compare(run.Unrecovered, worst.Unrecovered), cmp.Compare(run.Recovered, worst.Recovered)) > 0
		if run.Counts() && worse && run.Directory != "" {
			worst, ok = run, true
		}
	}
	return worst, ok
}

// runsToLookAt lists the runs that have a problem.
func runsToLookAt(r policy.Result) Section {
	s := Section{Title: "Runs to look at"}
	for _, run := range r.Runs {
		if run.Broke != "" || run.Verdict != harness.Held || len(run.Unfit) > 0 || run.Unrecovered != 0 || run.Loss != nil && run.Loss.Exceeded() {
			s.List = append(s.List, runName(run)+": "+problemsOf(run))
		}
	}
	return s
}

func runName(run policy.Run) string {
	return fmt.Sprintf("%s, number %d, seed %d", run.Title(), run.Number, run.Seed)
}

// problemsOf describes the problems of a run.
func problemsOf(run policy.Run) string {
	var parts []string
	if run.Broke != "" {
		parts = append(parts, "the harness broke: "+words.FirstLine(run.Broke))
	} else if run.Verdict != harness.Held {
		parts = append(parts, run.Verdict.String())
	}
	if len(run.Failed) > 0 {
		parts = append(parts, "not held: "+strings.Join(run.Failed, ", "))
	}
	if run.Loss != nil && run.Loss.Exceeded() {
		age := ""
		if run.Loss.AgeMS > 0 {
			age = fmt.Sprintf(", by a backup that was %s old", human(run.Loss.AgeMS))
		}
		parts = append(parts, fmt.Sprintf("lost %s%s, and the policy explains %s", human(run.Loss.LostMS), age, human(run.Loss.BoundMS)))
	}
	if run.Unrecovered > 0 {
		parts = append(parts, fmt.Sprintf("no service for more than %s, and it was not back when watching ended", human(run.Unrecovered)))
	}
	for _, why := range run.Unfit {
		parts = append(parts, "figures not counted: "+why)
	}
	return strings.Join(parts, "; ")
}
