package terminal

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// OnlyMilestones returns a function that passes on a rehearsal's first event, its warnings, and the return of service. Any other
// event is shown only after a long silence.
func OnlyMilestones(show func(harness.Event)) func(harness.Event) {
	var silentUntil time.Duration
	return func(e harness.Event) {
		if e.Kind == harness.WarningEvent || e.Kind == harness.ServiceEvent || e.At >= silentUntil {
			silentUntil = e.At + longPhase
			show(e)
		}
	}
}
