package outage

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// OfApplication returns the periods in which an application had a status, from the fault to the end of the wait after the recovery.
func OfApplication(ev *harness.Evidence, app harness.ApplicationRecord, status harness.ApplicationStatus) (periods []Silence) {
	app.States = slices.CompactFunc(slices.Clone(app.States), func(a, b harness.ApplicationState) bool { return a.Status == b.Status })
	for i, state := range app.States {
		if period := periodOfState(ev, app, i); state.Status == status && period.Length() > 0 {
			periods = append(periods, period)
		}
	}
	return periods
}

// BetweenChecks returns how much of an application's outage lies between the start of the last check that failed and the end of
// the first that passed. The application may have worked in that time. The last failed check of an outage is recorded as a second
// state, except in evidence of older versions.
func BetweenChecks(ev *harness.Evidence, app harness.ApplicationRecord) (sum time.Duration) {
	for i := 1; i < len(app.States); i++ {
		if app.States[i-1].Status == harness.ApplicationDown && app.States[i].Status == harness.ApplicationDown {
			sum += max(0, periodOfState(ev, app, i).Length())
		}
	}
	return sum
}

// periodOfState returns the part of a state between the fault and the end of the wait after the recovery. Without such a part, the
// length is not positive.
func periodOfState(ev *harness.Evidence, app harness.ApplicationRecord, i int) Silence {
	waited := app.Wait(harness.AfterRecovery)
	if waited == nil {
		return Silence{}
	}
	to := waited.Until
	if i+1 < len(app.States) {
		to = min(to, app.States[i+1].At)
	}
	return Silence{From: max(app.States[i].At, ev.Marks[harness.Struck]).Truncate(time.Millisecond), To: to.Truncate(time.Millisecond)}
}
