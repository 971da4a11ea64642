package stored

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/outage"
	"github.com/etcd-firedrill/firedrill/reports"
)

// delayOf returns reports.Report.Delay. With it, a report can be compared with any RTO as its evidence would be.
func delayOf(ev *harness.Evidence, timings reports.Timings) *int64 {
	var gaps []outage.Silence
	for _, gap := range timings.Gaps {
		gaps = append(gaps, outage.Silence{From: gap.From, To: gap.To, Open: gap.Open})
	}
	ms := check.DelayInOutage(ev, gaps).Milliseconds()
	if ms == 0 && timings.AreReliable() {
		return nil
	}
	return &ms
}
