package record

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/withhold"
)

// ownFields lists, for each type, the fields of the evidence that quote no program which could read the cluster's keys. They have
// firedrill's own observations, or the user's input. Every other string is filtered, and so is that of a new field.
var ownFields = map[string]string{
	"Evidence": `Drill Scenario Runtime EtcdVersion Firedrill Hosts BornHosts EtcdArgs Rerun Batch TrafficPrefix Cluster
		NodesEtcdVersion VersionedCalls Checks Faults Settings Exits IgnoredPlaces SupervisorCalls Gone Power Starts Backups Fetches
		Survivors Listed Before After DisksBegan DisksAfter KeptBegan KeptAfter CopiesBegan CopiesAfter RunbookFile Victims
		Complication Schedule Site Unimitated FilledDisks FullDisks Hashes LeasesBefore LeasesAfter Watcher Caches Login Trials
		MemberWatches PortsBefore PortsAfter BackupAfter CertificatesStruck CertificatesAfter FlawedCertificates Peerings Components
		ComponentHosts Disabled Kubernetes Nodes Machine`,

	"ApplicationRecord": "Name Prefix Host",
	"BackupJobRecord":   "Name Locations Files Schedule",
	"Dataset":           "Digest Damaged",
	"DownMember":        "Host State",
	"JobFailure":        "Host File",
	"JobRun":            "Host",
	"Lack":              "Host Place",
	"LeftRunning":       "Host",
	"LineTime":          "Place",
	"PagePart":          "Host Place Reason",
	"ProcedureRecord":   "Announced Skipped",
	"RunbookNote":       "Hosts Place",
	"StepCall":          "Host Place",
	"StepEffect":        "Host Name Before After",
	"StepFailure":       "Host Place",
	"StepRecord":        "Host By Place",
}

// ownEvents are the kinds of event that quote no such program.
var ownEvents = []harness.EventKind{harness.HostLine, harness.FaultEvent, harness.ServiceEvent, harness.TrialEvent, harness.KubernetesEvent}

// Withhold removes a user's data from the complete evidence. The lacks of the runbook and of the backup job depend on the exact
// output of their commands. So the caller has decided them already, and the evidence keeps these decisions instead of the traces.
func (r *Recorder) Withhold(lacks []harness.Lack, job *harness.BackupJobRecord) {
	r.learnOwnWords()
	r.update(func(ev *harness.Evidence) {
		ev.OutputWithheld = true
		ev.Runbook.Lacks = lacks
		ev.RunbookTrace = nil
		ev.BackupJob = editedCopy(job, func(job *harness.BackupJobRecord) { job.Trace = nil })
		withholdIn(r.Output, ev)
	})
}

// learnOwnWords teaches the filter the words that the evidence has anyway, such as those of the members' settings.
func (r *Recorder) learnOwnWords() {
	if r.Output == nil {
		return
	}

	learn := func(text string) string {
		r.Output.Learn(text)
		return text
	}
	ev := r.Evidence()
	editStrings(reflect.ValueOf(&ev).Elem(), "", unchanged, func(_ reflect.Type, field string, outer stringEdit) stringEdit {
		if isOwnField(field) {
			return learn
		}
		return outer
	})

	for _, step := range ev.Steps {
		r.learnStep(step)
	}
	for _, view := range slices.Concat(ev.Before, ev.After) {
		for _, member := range view.Members {
			r.Output.Learn(strconv.FormatUint(member.ID, 16))
		}
	}
}

// learnStep teaches the filter the command of a step that the scenario has written.
func (r *Recorder) learnStep(step harness.StepRecord) {
	if step.By == "" {
		r.Output.Learn(step.Name, step.Command)
	}
}

// withholdInEvent returns the text of an event as the timeline may have it. Before the cluster serves, no program can have read it.
func (r *Recorder) withholdInEvent(e harness.Event) string {
	if r.Output == nil {
		return e.Text
	}
	if e.Routine || slices.Contains(ownEvents, e.Kind) || !r.Marked(harness.Booted) {
		r.Output.Learn(e.Text)
		return e.Text
	}
	return r.Output.Text(e.Text)
}

// withholdIn filters all strings of the evidence or of a part of it, except for those in ownFields.
func withholdIn[T any](filter *withhold.Filter, value *T) {
	if filter == nil {
		return
	}
	editStrings(reflect.ValueOf(value).Elem(), "", filter.Text, func(typ reflect.Type, field string, outer stringEdit) stringEdit {
		isEnumeration := typ.Kind() == reflect.String && typ != reflect.TypeFor[string]()
		if isEnumeration || isOwnField(field) {
			return nil
		}
		return outer
	})
}

// isOwnField reports whether ownFields has a field, which is given as TYPE.FIELD.
func isOwnField(field string) bool {
	typ, name, _ := strings.Cut(field, ".")
	return slices.Contains(strings.Fields(ownFields[typ]), name)
}
