package sections

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/checkdoc"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// page returns a drill's result for HTML. The header, the main figures and the timeline fit the first screen.
func (c course) page(result Result) Result {
	r := c.Report
	result.Remedy = remedyOfFinding(result, r)
	add := func(sections ...Section) { result.Sections = append(result.Sections, sections...) }

	remarks := []Section{scheduleOf(r), notesOf(r.Runbook), foreignKeysOf(r), failedChangesOf(r, HTML)}
	timeline := c.timeline(result.ID)
	timeline.Class = "timeline"
	warnings := unfitOf(r)
	if result.OtherEtcd == "" { // a pass has it among its assumptions, which are folded
		warnings = append(warnings, otherEtcdOfAll([]Outcome{{Report: r}})...)
	}
	overview := []Section{ofEtcd(r, mainFigures(r), warnings), timeline}
	add(applicationsOf(r))
	if r.Verdict == harness.Held {
		add(slices.Concat(overview, remarks)...)
	} else { // the remarks often explain the verdict
		add(slices.Concat(remarks, overview)...)
	}

	times, others := otherFigures(r)
	details := []Section{times, c.gaps(), c.stepsTable(), c.backupsTable(), c.fetchesTable()}
	add(Section{Sections: lists.Map(details, Section.folded)})
	add(Section{Figures: others}, outputChangesOf(r), sourcesOf(r))
	add(Section{Title: "The cluster", Sections: []Section{{Title: "Faults", List: faultsOf(r)}, membersOf(r), c.pods()}})
	add(findingsOf(r.Findings, r.Strict, HTML, decisiveOf(r))...)
	add(changesOf(r, HTML), lacksOf(r, result))
	add(markdownDeviations(r.Runbook)...)
	add(evidenceOf(r, HTML))
	return result
}

// remedyOfFinding returns the manual's remedy for the required check that failed, unless the header has a more specific one.
func remedyOfFinding(header Result, r reports.Report) string {
	decisive := decisiveOf(r)
	if header.Cause != nil || r.Verdict != harness.Violated || decisive == nil || !isBrokenPromise(*decisive) {
		return ""
	}
	entry, _ := checkdoc.Find(decisive.Check)
	return strings.ReplaceAll(entry.Remedy, "`", "")
}

// mainFigures returns the recovery time, the lost writes and the redundancy. A chaos drill has no recovery, and shows its outage.
func mainFigures(r reports.Report) []Figure {
	if untested := untestedRecovery(r); untested != nil {
		return lists.Map(untested, asMainFigure)
	}

	loss := lossOf(r.Loss)
	loss.Name = "Lost writes"
	if r.Schedule != nil {
		return lists.Map([]Figure{outageOf(r), loss}, asMainFigure)
	}

	recovery := recoveryTimeOf(r)
	switch _, recovered := r.RecoveryTime(); {
	case recovered:
		recovery.Class = "" // "no outage" is a measurement too
	case Outcome{Report: r}.stoppedSafely():
		recovery.Value = "stopped safely"
		recovery.Notes = []string{"the recovery did not finish"}
		if r.OutageOpen {
			recovery.Notes = append(recovery.Notes, "service did not recover")
		}
	case r.OutageUnmeasured != "":
		recovery.Notes = []string{"because " + r.OutageUnmeasured}
	case r.Verdict == harness.Violated:
		recovery.Class = "none bad"
	}
	return lists.Map([]Figure{recovery, loss, redundancyOf(r)}, asMainFigure)
}

// asMainFigure joins a figure's notes to save room, and marks a figure that has no measurement.
func asMainFigure(f Figure) Figure {
	if f.Class == "none" {
		f.Class = "none unknown"
	}
	if len(f.Notes) > 1 {
		f.Notes = []string{strings.Join(f.Notes, "; ")}
	}
	return f
}

// otherFigures returns the figures that mainFigures leaves out: the times, and those that a reader must not miss.
func otherFigures(r reports.Report) (times Section, others []Figure) {
	times.Title = "Other times"
	if untestedRecovery(r) != nil {
		return times, nil
	}

	main := mainFigures(r)
	for _, f := range figuresOf(r) {
		isPlainProcedure := f.Name == "Procedure" && len(r.Skipped) == 0 && r.Interruption == nil
		switch {
		case f.Name == "Loss" || slices.ContainsFunc(main, func(m Figure) bool { return m.Name == f.Name }):
		case isPlainProcedure || slices.Contains([]string{"Outage", "Detected", "Fetched", "Restored"}, f.Name):
			times.addFact(f.Name, f.Line())
		default:
			others = append(others, f)
		}
	}
	return times, others
}
