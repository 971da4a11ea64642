package diagnosis

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAnOldTokenIsNotBlamedOnceTheFailingUnitsWereRestarted(t *testing.T) {
	g := NewWithT(t)
	down := harness.ApplicationWait{Stage: harness.AfterRecovery, Status: harness.ApplicationDown, Text: "0 primaries"}
	ev := &harness.Evidence{
		Procedure:    harness.ProcedureRecord{Completed: true},
		Login:        &harness.LoginRecord{Held: &harness.Answer{Hung: true}},
		Applications: []harness.ApplicationRecord{{Name: "orders", Waits: []harness.ApplicationWait{down}}},
		Journals:     []harness.Journal{{Stage: harness.AfterRecovery, Host: "pg-1", Unit: "patroni", LastError: "timed out", Unrestarted: true}},
	}
	findings := []harness.Finding{{Check: "applications-work", Kind: harness.Promise, Verdict: harness.Violated}}
	g.Expect(Find(ev, findings, nil)).To(And(HaveField("ID", "application-has-old-token"), HaveField("Remedy", ContainSubstring("patroni on pg-1"))))

	ev.Journals[0].Unrestarted = false
	ev.Journals = append(ev.Journals, harness.Journal{Stage: harness.AfterRecovery, Host: "pg-1", Unit: "exporter", Unrestarted: true})
	g.Expect(Find(ev, findings, nil)).To(And(HaveField("ID", "application-down"), HaveField("Text", ContainSubstring(`"timed out"`))))
}

func TestAChangedOutputIsQuotedAsTheCause(t *testing.T) {
	ev := &harness.Evidence{Procedure: harness.ProcedureRecord{Completed: true}}
	findings := []harness.Finding{{Check: "applications-unchanged", Kind: harness.Promise, Verdict: harness.Violated, Detail: "it prints 0 instead of 500"}}
	NewWithT(t).Expect(Find(ev, findings, nil)).To(And(HaveField("ID", "application-changed"), HaveField("Text", "It prints 0 instead of 500.")))
}
