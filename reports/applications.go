package reports

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Application is the effect of a drill on an application that cluster.yaml declares.
type Application struct {
	Name   string `json:"name"`
	Prefix string `json:"prefix"`
	Host   string `json:"host"`
	// Outage is how long the application's check failed, between the fault and the end of the post-recovery wait. Unseen is how
	// long the check could not run in that period.
	Outage     int64 `json:"outage_ms,omitempty"`
	Unseen     int64 `json:"unseen_ms,omitempty"`
	OutageOpen bool  `json:"outage_open,omitempty"` // the application was not confirmed to work after the recovery
	// Spans are the periods of constant status, from the first check to the end of the post-recovery wait.
	Spans []ApplicationSpan `json:"spans,omitempty"`
	// Changes are the first few changes in the output of the passing check, plus the last change. ChangesMore counts the
	// omitted changes.
	Changes     []OutputChange `json:"output_changes,omitempty"`
	ChangesMore int            `json:"output_changes_more,omitempty"`
}

// ApplicationSpan is a time in which an application had one status.
type ApplicationSpan struct {
	From   int64                     `json:"from_ms"`
	To     int64                     `json:"to_ms"`
	Status harness.ApplicationStatus `json:"status"`
	Text   string                    `json:"text,omitempty"` // the output or the problem of its first check
}

// OutputChange records that two consecutive passing checks printed different output.
type OutputChange struct {
	At   int64  `json:"at_ms"`
	From string `json:"from"`
	To   string `json:"to"`
}

const maxOutputChanges = 4

// applicationsOf returns nothing for a drill that ended before its recovery.
func applicationsOf(ev *harness.Evidence) (all []Application) {
	for _, record := range ev.Applications {
		waited := record.Wait(harness.AfterRecovery)
		if waited == nil {
			continue
		}
		app := Application{Name: record.Name, Prefix: record.Prefix, Host: record.Host, OutageOpen: waited.Status != harness.ApplicationUp}
		app.Spans = spansOfStates(record.States, waited.Until)
		app.Outage = app.Time(harness.ApplicationDown, ev.Marks[harness.Struck].Milliseconds(), waited.Until.Milliseconds())
		app.Unseen = app.Time(harness.ApplicationUnseen, ev.Marks[harness.Struck].Milliseconds(), waited.Until.Milliseconds())
		app.Changes = outputChanges(record.States)
		if n := len(app.Changes); n > maxOutputChanges {
			app.ChangesMore = n - maxOutputChanges
			app.Changes = append(app.Changes[:maxOutputChanges-1], app.Changes[n-1])
		}
		all = append(all, app)
	}
	return all
}

// Time returns for how many milliseconds between two offsets the application had a status.
func (a Application) Time(status harness.ApplicationStatus, from, to int64) (ms int64) {
	for _, span := range a.Spans {
		if span.Status == status {
			ms += max(0, min(span.To, to)-max(span.From, from))
		}
	}
	return ms
}

func spansOfStates(states []harness.ApplicationState, end time.Duration) (spans []ApplicationSpan) {
	for _, state := range states {
		last := len(spans) - 1
		if state.At > end || (last >= 0 && spans[last].Status == state.Status) {
			continue
		}
		if last >= 0 {
			spans[last].To = state.At.Milliseconds()
		}
		spans = append(spans, ApplicationSpan{From: state.At.Milliseconds(), To: end.Milliseconds(), Status: state.Status, Text: state.Text})
	}
	return spans
}

func outputChanges(states []harness.ApplicationState) (changes []OutputChange) {
	var before *harness.ApplicationState
	for _, state := range states {
		if state.Status != harness.ApplicationUp {
			continue
		}
		if before != nil && before.Text != state.Text {
			changes = append(changes, OutputChange{At: state.At.Milliseconds(), From: before.Text, To: state.Text})
		}
		before = &state
	}
	return changes
}
