package reports

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/diagnosis"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Facts are raw observations about a drill that did not pass, independent of any diagnosis. They use the user's host names.
type Facts struct {
	// FailedChange is the first change that failed before Report.StoppedAt. Failures that the runbook expects count last.
	FailedChange *FailedChange `json:"failed_change,omitempty"`
	// FailedBefore is a command that failed just before Report.StoppedAt. It may be read-only, or a part of a pipeline.
	FailedBefore *FailedChange `json:"failed_before,omitempty"`
	// Logged is what a member logged about a request that it rejected during Report.StoppedAt, as in "on db-1: MESSAGE".
	Logged string `json:"logged,omitempty"`
	Down   []Down `json:"down,omitempty"`
}

// Down is a member, or a program of Kubernetes' control plane, that did not run at the end of a drill.
type Down struct {
	Host      string `json:"host"`
	Program   string `json:"program"`              // etcd, or such as kube-apiserver
	State     string `json:"state,omitempty"`      // as its supervisor sees it, or the line that stopped it
	LastWords string `json:"last_words,omitempty"` // from its log or the journal
	// SinceDisaster is true if LastWords was logged before the recovery began, and the recovery did not start the program.
	SinceDisaster bool    `json:"since_disaster,omitempty"`
	LastChange    *Effect `json:"last_change,omitempty"` // the last change to a member's files, or nil
	// EarlierChanges are the other changes to the file of LastChange, the newest first.
	EarlierChanges []Effect `json:"earlier_changes,omitempty"`
}

// Effect is a change of one of etcd's files, of its unit or of a member, with the line that made it.
type Effect struct {
	Host   string               `json:"host,omitempty"`
	Object harness.EffectObject `json:"object"`
	Name   string               `json:"name"`
	Change harness.EffectChange `json:"change"`
	// Before, After, Removed and Added are those of harness.StepEffect.
	Before  string   `json:"before,omitempty"`
	After   string   `json:"after,omitempty"`
	Removed []string `json:"removed,omitempty"`
	Added   []string `json:"added,omitempty"`

	Step  int    `json:"step"`
	Place string `json:"place,omitempty"` // in the runbook, as in "restore.sh:12"
	File  string `json:"file,omitempty"`  // the path of the file in Place
	Line  int    `json:"line,omitempty"`
}

// factsOf returns nil if the drill passed, or has no fact.
func factsOf(ev *harness.Evidence, r Report) *Facts {
	if r.Verdict == harness.Held {
		return nil
	}
	facts := Facts{FailedChange: firstFailedChange(ev, r.StoppedAt)}
	if stop := r.StoppedAt; stop != nil {
		facts.FailedBefore = failedJustBefore(ev, *stop, facts.FailedChange)
		if rejection := rejectionDuring(ev, *stop); rejection != nil {
			facts.Logged = "on " + r.hostname(rejection.Host) + ": " + rejection.Message
		}
	}
	for _, c := range []*FailedChange{facts.FailedChange, facts.FailedBefore} {
		if c != nil {
			c.Host = r.WithHostNames(c.Host)
		}
	}
	placeOf := diagnosis.EffectPlaces(ev)
	for _, m := range ev.Down {
		down := Down{Host: r.WithHostNames(m.Host), Program: "etcd", State: m.State, LastWords: m.LastWords, SinceDisaster: m.SinceDisaster}
		if place := diagnosis.StoppedBy(ev, m.Host); place != "" {
			down.State = "it was stopped by " + place + ", and not started again"
			down.LastWords = ""
		}
		changes := lists.Map(lastChangesOn(ev.Effects, m.Host), func(e harness.StepEffect) Effect {
			if diagnosis.MadeAnew(ev, e) {
				e.Change = harness.ChangeReplaced
				e.Before = ""
				e.After = ""
			}
			return effectOf(ev, r, e, placeOf(e))
		})
		if len(changes) > 0 {
			down.LastChange = &changes[0]
			down.EarlierChanges = changes[1:]
		}
		facts.Down = append(facts.Down, down)
	}
	if len(ev.Nodes) > 0 {
		for _, node := range ev.Nodes[len(ev.Nodes)-1].Nodes {
			for _, c := range node.Down {
				facts.Down = append(facts.Down, Down{Host: r.WithHostNames(node.Host), Program: c.Name, LastWords: c.LastWords})
			}
		}
	}
	if facts.FailedChange == nil && facts.FailedBefore == nil && facts.Logged == "" && facts.Down == nil {
		return nil
	}
	return &facts
}

// maxChanges limits the number of changes reported for one file.
const maxChanges = 4

// lastChangesOn returns the changes to the configuration, key or certificate that changed last on a host, the newest first.
// Without one, it returns the last change to the host's data. A file that was moved away and came back as it was has not changed.
func lastChangesOn(effects []harness.StepEffect, host string) []harness.StepEffect {
	var files, data []harness.StepEffect
	for _, e := range lists.Filter(effects, func(e harness.StepEffect) bool { return e.Host == host }) {
		switch e.Object {
		case harness.ObjectData:
			data = append(data, e)
		case harness.ObjectConfiguration, harness.ObjectKey, harness.ObjectCertificate:
			away := slices.IndexFunc(files, func(f harness.StepEffect) bool { return f.Name == e.Name && f.Change == harness.ChangeRemoved })
			if away >= 0 && e.Change == harness.ChangeCreated && e.Object == harness.ObjectConfiguration {
				files = slices.Delete(files, away, away+1)
				e.Change = harness.ChangeModified
				if len(e.Added)+len(e.Removed) == 0 {
					continue
				}
			}
			files = append(files, e)
		}
	}
	if len(files) == 0 {
		return data[max(len(data)-1, 0):]
	}
	slices.Reverse(files)
	same := lists.Filter(files, func(e harness.StepEffect) bool { return e.Name == files[0].Name })
	return same[:min(len(same), maxChanges)]
}

func effectOf(ev *harness.Evidence, r Report, e harness.StepEffect, place string) Effect {
	effect := Effect{
		Host: r.WithHostNames(e.Host), Object: e.Object, Name: e.Name, Change: e.Change,
		Before: e.Before, After: e.After, Removed: e.Removed, Added: e.Added, Step: e.Step, Place: place,
	}
	effect.File, effect.Line = diagnosis.FileAndLine(ev.RunbookFile, effect.Place)
	return effect
}
