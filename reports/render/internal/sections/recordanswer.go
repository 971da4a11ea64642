package sections

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// These limits keep the answer of any record on its first printed page.
const (
	maxRecordNames   = 7
	maxRecordSystems = 3
	maxRecordReasons = 3
)

// RecordAnswer begins a record. It names the system, and says whether that can be recovered.
type RecordAnswer struct {
	System     string
	Word, Tone string
	Reasons    []string // for any answer but yes
	Figures    []Figure // of the applications
}

// RecordSystem is a cluster with its applications.
type RecordSystem struct {
	Cluster      string   // a directory, or the name of a built-in cluster
	Hosts        []string // of its members
	Applications []string
}

func (s RecordSystem) String() string {
	few := func(names []string) string { return words.Few(names, maxRecordNames, len(names)) }
	text := `the etcd cluster "` + s.Cluster + `"`
	if len(s.Hosts) > 0 {
		text += " (" + few(s.Hosts) + ")"
	}
	if len(s.Applications) > 0 {
		text = few(s.Applications) + " on " + text
	}
	return text
}

var recordWords = map[harness.Verdict]string{harness.Held: "Yes", harness.Violated: "No", harness.Inconclusive: "Not proven"}

// recordAnswer follows the status. Without a plan, an open failure means no, and nothing can mean yes.
func recordAnswer(all []exercise, status RecordStatus) RecordAnswer {
	verdict := status.Verdict
	systems := []string{status.System.String()}
	var failed, others []string
	add := func(isFailure bool, name, state, why string) {
		reason := withColon(name+" ("+state+")", oneLine(why, maxSummaryText))
		if isFailure {
			failed = append(failed, reason)
		} else {
			others = append(others, reason)
		}
	}
	for _, r := range slices.Concat(status.Drills, status.Checks) {
		if r.IsOpen {
			add(r.State == harness.Violated.Word(), r.Name, r.State, r.Detail)
		}
	}
	if status.Answer == "" {
		systems = systemsOf(all)
		for _, e := range slices.Backward(lists.Filter(all, exercise.isOpen)) {
			add(e.Verdict == harness.Violated, e.Subject, e.Verdict.Word(), e.Why)
		}
		if len(failed) > 0 {
			verdict = harness.Violated
		}
	}

	reasons := slices.Concat(failed, others)
	if more := len(reasons) - maxRecordReasons; more > 0 {
		reasons = append(reasons[:maxRecordReasons], "and "+words.Number(more)+" more, in the tables below")
	}
	if more := len(systems) - maxRecordSystems; more > 0 {
		systems = append(systems[:maxRecordSystems], "and "+words.Number(more)+" more")
	}
	return RecordAnswer{
		System: cmp.Or(strings.Join(systems, "; "), notRecorded), Word: recordWords[verdict], Tone: verdict.String(), Reasons: reasons,
		Figures: recordApplications(all, status),
	}
}

// recordApplications returns the worst figures of the status. Without a plan, it takes the exercises that were not closed.
func recordApplications(all []exercise, status RecordStatus) []Figure {
	measured := slices.Clone(status.Applications)
	for _, e := range all {
		if status.Answer == "" && e.Closed == "" {
			measured = append(measured, e.Figures...)
		}
	}

	figures := worstOfApplications(reports.WorstFigures(measured))
	for _, name := range status.System.Applications {
		if !slices.ContainsFunc(measured, func(a reports.ApplicationFigures) bool { return a.Name == name }) {
			figures = append(figures, Figure{Name: "Application " + name, Value: "no current result", Class: "none unknown"})
		}
	}
	return figures
}

// systemsOf names the clusters of some exercises, each as its newest drill saw it, and then the backups.
func systemsOf(all []exercise) []string {
	var clusters []RecordSystem
	var others []string
	for _, e := range slices.Backward(all) {
		var system RecordSystem
		switch d := e.Source; {
		case d.Rehearsal != nil:
			others = append(others, "the backups at "+d.Rehearsal.Source.Location)
			continue
		case d.Sweep != nil:
			system.Cluster = d.Sweep.Sweep.Runbook.Cluster
		default:
			system = systemOf(*d.Drill)
		}

		switch known := lists.Find(clusters, func(s RecordSystem) bool { return s.Cluster == system.Cluster }); {
		case system.Cluster == "":
			others = append(others, "firedrill's test cluster")
		case known == nil:
			clusters = append(clusters, system)
		case known.Hosts == nil: // of a sweep, or of a drill that ended early
			*known = system
		}
	}
	return append(lists.Map(clusters, RecordSystem.String), lists.Distinct(others, func(name string) string { return name })...)
}

func systemOf(r reports.Report) RecordSystem {
	system := RecordSystem{Cluster: r.Cluster, Applications: lists.Map(r.Applications, func(a reports.Application) string { return a.Name })}
	for _, member := range r.MembersBefore {
		if h := lists.Find(r.RealHosts, func(h reports.RealHost) bool { return h.Member == member }); h != nil {
			system.Hosts = append(system.Hosts, h.Names[0])
		}
	}
	return system
}
