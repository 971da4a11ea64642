package reports_test

import (
	"encoding/json"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// A search, a journal and a history contain reports, and do not read them with Decode.
func TestAnOlderReportIsUpgradedInsideAnotherDocument(t *testing.T) {
	const stored = `{"other_key": 1, "violations": [{"report": {
		"rerun": "firedrill run data-lost --runbook 'our runbooks/restore.md' --section Restore --preload-from a.db",
		"version_mismatch": {"drill": "3.7.3", "nodes": "3.5.21"},
		"procedure": {"detail": "it failed; its last output was: no host m1\netcd on m2: stopped"},
		"steps": [{"error": "its exit code is unknown, because the shell was closed"}, {"error": "m1 is off"}],
		"findings": [{"check": "outage-within-limit", "claim": "the outage lasts at most 1m30s"}]
	}}]}`
	g := NewWithT(t)
	var search reports.Search
	g.Expect(json.Unmarshal([]byte(stored), &search)).To(Succeed())

	r := search.Violations[0].Report
	g.Expect(r.Inputs).To(Equal(&harness.Inputs{Runbook: "our runbooks/restore.md", Sections: []string{"Restore"}, OwnSnapshot: true}))
	g.Expect(r.Assumed).To(ConsistOf(HavePrefix("etcd 3.7.3, but your nodes run 3.5.21")))
	g.Expect(r.Procedure.LastOutput).To(Equal("no host m1"))
	g.Expect(r.Steps).To(HaveExactElements(HaveField("ExitUnknown", true), HaveField("ExitUnknown", false)))
	g.Expect(r.RTO).To(BeEquivalentTo(90_000))
}

func TestOlderEvidenceGivesAnUpgradedReport(t *testing.T) {
	ev := &harness.Evidence{Rerun: "firedrill run data-lost --runbook restore.sh", Procedure: harness.ProcedureRecord{Failed: "its last output was: no space"}}
	r := reports.New(ev, nil, nil, reports.Timings{})
	g := NewWithT(t)
	g.Expect(r.Inputs).To(Equal(&harness.Inputs{Runbook: "restore.sh"}))
	g.Expect(r.Procedure.LastOutput).To(Equal("no space"))
}

func TestAnOlderRehearsalGetsItsLimits(t *testing.T) {
	for stored, want := range map[string]*reports.RehearsalLimits{
		`{"findings": [{"check": "within-rto", "detail": "it took 3s, the limit is 2s"}]}`:   {MaxRestoreTime: 2000},
		`{"findings": [{"check": "enough-keys", "detail": "7 keys, the minimum is 9"}]}`:     {MinKeys: 9},
		`{"limits": {}, "findings": [{"check": "within-rto", "detail": "the limit is 2s"}]}`: {},
		`{"findings": [{"check": "snapshot-whole"}]}`:                                        nil,
	} {
		g := NewWithT(t)
		var r reports.Rehearsal
		g.Expect(json.Unmarshal([]byte(stored), &r)).To(Succeed())
		g.Expect(r.Limits).To(Equal(want), stored)
	}
}
