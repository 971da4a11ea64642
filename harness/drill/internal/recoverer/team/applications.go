package team

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
)

// applicationsOnWall returns the current state of the declared applications, for the dashboard. Their outages exclude pauses.
func applicationsOnWall(ev harness.Evidence, now time.Duration, paused func(from, to time.Duration) time.Duration) (all []gameday.Application) {
	struck, ok := ev.At(harness.Struck)
	if !ok {
		struck = now
	}
	for _, record := range ev.Applications {
		all = append(all, applicationOnWall(record, struck, now, paused))
	}
	return all
}

func applicationOnWall(record harness.ApplicationRecord, struck, now time.Duration, paused func(from, to time.Duration) time.Duration) gameday.Application {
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
			from := max(state.At, struck)
			app.Outage += max(0, until-from-paused(from, until))
		case state.Status == harness.ApplicationUnseen:
			app.Text = "" // the team must find out what has happened to the host
		case state.Text != output:
			app.Former = output
			output = state.Text
		}
	}
	return app
}

// pausedBetween returns how long the game day was paused between two offsets.
func (e *state) pausedBetween(from, to time.Duration) time.Duration {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.kept.Paused(from, to)
}
