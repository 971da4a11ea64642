package sections

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// Sweep returns the sections of a sweep. The summary has the conclusion, its conditions, the targets and the restore times, and
// fits two printed pages. HTML and Markdown collapse the details, and Screen replaces them with the runbook's slowest lines.
// worst is the report of the slowest run, or nil if it was not found.
func Sweep(r policy.Result, worst *reports.Report, out Output) Result {
	groups := groupsOf(r)
	applications := Section{Title: "Applications", Tag: "the worst of all runs", Figures: worstOfApplications(r.Applications)}
	summary := []Section{applications, {Title: "Conditions", Facts: sweepConditions(r), Class: "conditions"}, targetsOf(r), restoreTimes(r)}
	var details []Section

	problems := runsToLookAt(r)
	notes := Section{Title: "Notes", List: r.Notes()}
	for _, whole := range []Section{problems, notes} {
		brief := whole.abridged()
		if out == Text || slices.Equal(brief.List, whole.List) {
			summary = append(summary, whole)
			continue
		}
		whole.Title += ", in full"
		summary = append(summary, brief)
		details = append(details, whole)
	}

	settings := Section{Title: "Policy and settings", Facts: sweepSettings(r)}
	details = append(details, settings, measurements(r, groups), fittedLines(r, groups, out), alternatives(r))
	switch out {
	case Screen:
		summary = append(summary, slowestLines(r))
		details = nil
	case HTML:
		recovered, others := sweepCharts(r, groups)
		if len(groups) == 1 && len(r.Summaries) <= maxChartRows && problems.Empty() {
			summary = append(summary, recovered)
		} else {
			details = append(details, recovered)
		}
		runs := Section{
			Title: "All runs", Tag: "measured", About: "The time to redundancy is measured from the fault, without the harness overhead.",
			Sections: lists.Map(groups, group.everyRun),
		}
		details = slices.Concat(details, others, []Section{worstRunOf(r, worst), runs})
	}

	for i := range details {
		details[i].Appendix = true
	}
	all := slices.Concat(summary, details)
	if out <= Text { // text ends with the conclusion, so the most important sections come last
		slices.Reverse(summary)
		all = slices.Concat(details, summary)
	}
	return Result{
		Verdict: r.Verdict().Word(), Tone: r.Verdict().String(), Title: "policy " + r.Policy.Name,
		Sentence: sweepAnswer(r), OtherEtcd: otherEtcd(r.VersionMismatch), Sections: all,
	}
}

const computedTag = "computed, not measured"

func measurements(r policy.Result, groups []group) Section {
	s := Section{Title: "Recovery time and data loss", Tag: "measured"}
	if len(groups) == 0 {
		s.Note = "Nothing has been measured yet."
		return s
	}

	s.About = "p50 is the median. The maximum expected loss is the drill's backup interval, plus its longest backup time and harness delays."
	for _, g := range groups {
		s.Sections = append(s.Sections, g.overview(), g.spreads(), g.phases())
		s.Sections = append(s.Sections, g.runbookLines(r)...)
	}
	return s
}

func fittedLines(r policy.Result, groups []group, out Output) Section {
	s := Section{Title: "Time by database size", Tag: computedTag, Class: "computed small-pictures"}
	s.Warnings = lists.Map(r.Unfitted, func(why string) Fact { return Fact{"no fit", why} })
	if len(r.Fits) == 0 {
		return s
	}

	s.About = "Linear least-squares fits, valid only between the measured sizes. The residual is the typical distance of a measurement from the line."
	for _, g := range groups {
		s.Sections = append(s.Sections, g.fits(r)...)
	}
	if out == HTML {
		s.Legend, s.Pictures = fitsOf(r, groups)
	}
	return s
}

func targetsOf(r policy.Result) Section {
	s := Section{Title: "Targets"}
	for _, t := range r.Targets {
		f := Finding{Word: t.Verdict.Word(), Tone: t.Verdict.String(), Subject: t.Title(), Detail: t.Detail}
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
			"Run firedrill policy --resume with the sweep's directory, from where you ran the sweep.", runName(run), run.Directory)}}
	}
	return s
}

// WorstRun implements render.WorstRun.
func WorstRun(result policy.Result) (worst policy.Run, ok bool) {
	for _, run := range result.Runs {
		worse := cmp.Or(cmp.Compare(run.Unrecovered, worst.Unrecovered), cmp.Compare(run.RecoveryTime(), worst.RecoveryTime()),
			cmp.Compare(run.Recovered, worst.Recovered)) > 0
		if run.Counts() && worse && run.Directory != "" {
			worst = run
			ok = true
		}
	}
	return worst, ok
}

// runsToLookAt lists the runs that have a problem. Failures come first, because the summary shows only a few runs.
func runsToLookAt(r policy.Result) Section {
	var failed, others []string
	for _, run := range r.Runs {
		problems := problemsOf(run)
		if problems == "" {
			continue
		}
		line := runName(run) + ": " + problems
		if run.Verdict == harness.Violated {
			failed = append(failed, line)
		} else {
			others = append(others, line)
		}
	}
	return Section{Title: "Runs to investigate", List: slices.Concat(failed, others)}
}

func runName(run policy.Run) string {
	return fmt.Sprintf("%s, number %d, seed %d", run.Title(), run.Number, run.Seed)
}

// problemsOf describes the problems of a run.
func problemsOf(run policy.Run) string {
	var parts []string
	if run.Broke != "" {
		parts = append(parts, "firedrill broke: "+words.FirstLine(run.Broke))
	} else if run.Verdict != harness.Held {
		parts = append(parts, run.Verdict.Word())
	}
	if harmed := lists.Filter(run.Applications, reports.ApplicationFigures.IsHarmed); len(harmed) > 0 {
		parts = append(parts, ApplicationsLine(harmed))
	}
	if len(run.Failed) > 0 {
		parts = append(parts, "did not pass: "+strings.Join(run.Failed, ", "))
	}
	if run.Loss != nil && run.Loss.Exceeded() {
		age := ""
		if run.Loss.AgeMS > 0 {
			age = fmt.Sprintf(" with a backup that was %s old", human(run.Loss.AgeMS))
		}
		parts = append(parts, fmt.Sprintf("lost %s%s, but at most %s was expected", human(run.Loss.LostMS), age, human(run.Loss.BoundMS)))
	}
	if run.Unrecovered > 0 {
		parts = append(parts, fmt.Sprintf("service was down for more than %s, and had not recovered when monitoring ended", human(run.Unrecovered)))
	}
	for _, why := range run.Unfit {
		parts = append(parts, "measurements excluded: "+why)
	}
	return strings.Join(parts, "; ")
}
