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
// Where these fields quote etcd's reason for an exit, that part is filtered too.
var ownFields = map[string]string{
	"Evidence": `Drill Scenario Runtime EtcdVersion Firedrill Hosts BornHosts EtcdArgs Rerun Inputs Batch TrafficPrefix Cluster
		NodesEtcdVersion VersionedCalls Checks Faults Settings Exits IgnoredPlaces SupervisorCalls Gone Power Starts Backups Fetches
		Survivors Listed Before After DisksBegan DisksAfter KeptBegan KeptAfter CopiesBegan CopiesAfter RunbookFile Victims
		Complication Schedule Site Unimitated FilledDisks FullDisks Hashes LeasesBefore LeasesAfter Watcher Caches Login Trials
		MemberWatches PortsBefore PortsAfter BackupAfter CertificatesStruck CertificatesAfter FlawedCertificates Peerings Components
		ComponentHosts Disabled Machine`,

	"ApplicationRecord": "Name Prefix Host",
	"BackupJobRecord":   "Name Locations Files Schedule",
	"Dataset":           "Digest Damaged",
	"DisturbedPod":      "By",
	"DownComponent":     "Name",
	"DownMember":        "Host State",
	"GameDayRecord":     "Summary Symptom Checkpoints",
	"InformerRecord":    "Name",
	"JobFailure":        "Host File",
	"JobRun":            "Host",
	"KubernetesRecord":  "Version LeaderElection Wrong Components",
	"Lack":              "Host Place",
	"LeftRunning":       "Host",
	"LineTime":          "Place",
	"NodesView":         "Unsettled",
	"NodeView":          "Host",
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
	r.addExitsOf(ev)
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

// WithholdExit keeps etcd's reason for an exit out of all that is recorded from now on, as far as it may be a user's data.
func (r *Recorder) WithholdExit(exit *harness.EtcdExit) {
	if exit != nil && r.Output != nil {
		r.Output.AddExit(exit.Words)
		r.Output.AddExit(r.Passwords.Text(exit.Words)) // passwords are masked first
	}
}

// addExitsOf tells the filter all exits in the evidence, such as those of trials.
func (r *Recorder) addExitsOf(ev harness.Evidence) {
	add := func(reason string) string {
		r.Output.AddExit(reason)
		return reason
	}
	editStrings(reflect.ValueOf(&ev).Elem(), "", unchanged, func(_ reflect.Type, field string, outer stringEdit) stringEdit {
		if field == "EtcdExit.Words" {
			return add
		}
		return outer
	})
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
		return r.Output.Exits(e.Text)
	}
	return r.Output.Text(e.Text)
}

// withholdInErrors filters the errors among the arguments of an own event, because an error can quote any program.
func (r *Recorder) withholdInErrors(kind harness.EventKind, args []any) []any {
	if r.Output == nil || !slices.Contains(ownEvents, kind) || !r.Marked(harness.Booted) {
		return args
	}

	filtered := slices.Clone(args)
	for i, arg := range args {
		if err, isError := arg.(error); isError {
			filtered[i] = r.Output.Text(err.Error())
		}
	}
	return filtered
}

// withholdIn filters all strings of the evidence or of a part of it, except for those in ownFields.
func withholdIn[T any](filter *withhold.Filter, value *T) {
	if filter == nil {
		return
	}
	editStrings(reflect.ValueOf(value).Elem(), "", filter.Text, func(typ reflect.Type, field string, outer stringEdit) stringEdit {
		isEnumeration := typ.Kind() == reflect.String && typ != reflect.TypeFor[string]()
		switch {
		case isEnumeration:
			return nil
		case isOwnField(field):
			return filter.Exits
		}
		return outer
	})
}

// isOwnField reports whether ownFields has a field, which is given as TYPE.FIELD.
func isOwnField(field string) bool {
	typ, name, _ := strings.Cut(field, ".")
	return slices.Contains(strings.Fields(ownFields[typ]), name)
}
