package team

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
)

// applicationsOnWall returns the current state of the declared applications, for the dashboard.
func applicationsOnWall(ev harness.Evidence, now time.Duration) (all []gameday.Application) {
	struck, ok := ev.At(harness.Struck)
	if !ok {
		struck = now
	}
	for _, record := range ev.Applications {
		all = append(all, applicationOnWall(record, struck, now))
	}
	return all
}

func applicationOnWall(record harness.ApplicationRecord, struck, now time.Duration) gameday.Application {
	app := gameday.Application{Name: record.Name, Status: harness.ApplicationUnseen}
	output := ""
	for i, state := range record.States {
		if state.Status != app.Status {
			app.Since = state.At
		}
		app.Status = state.Status
		app.Text = state.Text
		until := now
		if i+1 < len(record.States) {
			until = record.States[i+1].At
		}
		switch {
		case state.Status == harness.ApplicationDown:
			app.Outage += max(0, until-max(state.At, struck))
		case state.Status == harness.ApplicationUnseen:
			app.Text = "" // the team must find out what has happened to the host
		case state.Text != output:
			app.Former = output
			output = state.Text
		}
	}
	return app
}
