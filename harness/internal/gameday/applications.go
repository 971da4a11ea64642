package gameday

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Application is the result of a declared application's check.
type Application struct {
	Name   string                    `json:"name"`
	Status harness.ApplicationStatus `json:"status"`
	Since  time.Duration             `json:"since_ns"`  // when Status last changed
	Outage time.Duration             `json:"outage_ns"` // the total time that the check has failed since the fault
	Text   string                    `json:"text"`      // the check's output, or its problem
	Former string                    `json:"former"`    // the output before its last change; "": it has not changed
}

var applicationCells = map[harness.ApplicationStatus]cell{
	harness.ApplicationUp:     {Text: "works", Tone: "held"},
	harness.ApplicationDown:   {Text: "does not work", Tone: "violated"},
	harness.ApplicationUnseen: {Text: "cannot be checked", Tone: "open"},
}

func applicationsTable(all []Application) table {
	t := table{Heads: []string{"Application", "State", "Outage", "Check", "Previous output"}, None: "none"}
	for _, app := range all {
		state := applicationCells[app.Status]
		state.Count = countFor
		state.At = app.Since
		t.Rows = append(t.Rows, row{Cells: []cell{{Text: app.Name}, state, {Text: digits(app.Outage)}, orAbsent(app.Text), orAbsent(app.Former)}})
	}
	return t
}

func orAbsent(text string) cell {
	if text == "" {
		return absent
	}
	return cell{Text: text}
}
