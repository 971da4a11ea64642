package stored

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/reports"
)

// completeApplications adds the figures that only package check can compute.
func completeApplications(ev *harness.Evidence, applications []reports.Application) {
	for i := range applications {
		app := &applications[i]
		record := ev.Applications[slices.IndexFunc(ev.Applications, func(r harness.ApplicationRecord) bool { return r.Name == app.Name })]
		app.Delay = check.DelayInOutageOf(ev, record).Milliseconds()
		if record.Records != nil {
			count := check.CountRecords(ev, record)
			app.Records = &reports.Records{Acked: count.Acked, Lost: count.Lost, Allowed: count.Allowed, LostSpan: count.LostSpan.Milliseconds(), Unknown: count.Unknown}
		}
		isChanged := app.Changed != nil && app.Changed.Kind == harness.OutputChanged
		isHarmed := isChanged || (app.Records != nil && app.Records.Lost > app.Records.Allowed)
		if j := ev.LastError(app.Name, harness.AfterRecovery); j != nil && isHarmed && app.LastError == nil {
			app.LastError = &reports.LoggedError{Host: j.Host, Unit: j.Unit, Text: j.LastError, File: j.File}
		}
	}
}
