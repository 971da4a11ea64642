package outage

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// OfApplication returns the periods in which an application had a status, from the fault to the end of the wait after the recovery.
func OfApplication(ev *harness.Evidence, app harness.ApplicationRecord, status harness.ApplicationStatus) (periods []Silence) {
	waited := app.Wait(harness.AfterRecovery)
	if waited == nil {
		return nil
	}
	for i, state := range app.States {
		to := waited.Until
		if i+1 < len(app.States) {
			to = min(to, app.States[i+1].At)
		}
		period := Silence{From: max(state.At, ev.Marks[harness.Struck]).Truncate(time.Millisecond), To: to.Truncate(time.Millisecond)}
		if state.Status == status && period.Length() > 0 {
			periods = append(periods, period)
		}
	}
	return periods
}
