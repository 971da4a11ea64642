package cli

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// withOrders returns an app whose drills have an application that loses nothing. change applies to the plain restore.
func withOrders(t *testing.T, change func(*reports.Report, *reports.Application)) *statusApp {
	s := newStatusApp(t)
	s.change = func(r *reports.Report) {
		r.Applications = []reports.Application{{Name: "orders", Outage: 8200, Records: &reports.Records{Acked: 620}}}
		if r.Scenario == "data-lost" && r.Complication == nil {
			change(r, &r.Applications[0])
		}
	}
	s.proveBackup()
	return s
}

func TestStatusAndRecordBeginWithLostRecords(t *testing.T) {
	s := withOrders(t, func(r *reports.Report, app *reports.Application) {
		app.Records.Lost = 500
		app.Changed = &harness.ApplicationChange{Kind: harness.OutputChanged, From: "500 paid orders", To: "0 paid orders"}
		r.Findings = append(r.Findings, promiseThat("records-kept", false))
	})
	s.call("test", exitViolated)
	s.call("status --prometheus status.prom", exitViolated, "NOT READY: orders lost 500 records; ", "data-lost: orders lost 500 records; records-kept",
		`orders lost 500 of 620 records, printed "0 paid orders" instead of "500 paid orders", was down for 8.20 s`)
	expectTexts(t, fileText(t, "status.prom"), `application_lost_records{application="orders",plan="firedrill.yaml"} 500`,
		`application_output_changed{application="orders",plan="firedrill.yaml"} 1`, `application_outage_seconds{application="orders",plan="firedrill.yaml"} 8.2`)
	s.call("status --json", exitViolated, `"verdict":"violated","applications":[{"name":"orders","records":{"acked":620,"lost":500}`)
	s.expectRecord("Can it be recovered? No NOT READY: orders lost 500 records", "Records of orders 500 lost", "Outage of orders 8.20 s")
}

func TestStatusAppliesTheRTOToAnApplication(t *testing.T) {
	s := withOrders(t, func(_ *reports.Report, app *reports.Application) { app.Outage = 20_000 })
	s.call("test", exitHeld)
	s.call("status", exitHeld, "orders lost none of 620 records, was down for 20.00 s", "data-lost: orders 20.00 s; etcd 12.34 s")
	s.edit("rto: 5m", "rto: 15s")
	s.call("status", exitViolated, "outage-within-limit: orders: 20.00 s; the RTO is 15 s")
}

func TestStatusJudgesWhatAnOlderVersionIgnored(t *testing.T) {
	s := withOrders(t, func(_ *reports.Report, app *reports.Application) { app.Outage = 600_000 })
	s.call("test", exitHeld)
	s.call("status", exitViolated, "orders: 10 min 00 s; the RTO is 5 min")

	s = withOrders(t, func(_ *reports.Report, app *reports.Application) {
		app.Records = nil
		app.Changes = []reports.OutputChange{{At: 1, From: "500 paid orders", To: "0 paid orders"}}
	})
	s.call("test", exitHeld)
	s.call("status", exitInconclusive, "NOT PROVEN: the output of orders changed", `printed "0 paid orders" instead of "500 paid orders"`, "next: firedrill test")
	s.expectRecord("Can it be recovered? Not proven", "Output of orders changed")
}
