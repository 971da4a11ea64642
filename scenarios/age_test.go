package scenarios_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// ageCases are mistakes that a new cluster, or a backup of a few seconds ago, would forgive.
func ageCases() []drillCase {
	const oneHost = "--members 1 --on m1 --rate 40"
	fenced := func(name, flags string) realDrill {
		return realDrill{name: name, scenario: "data-lost", cluster: "testdata/fenced", runbook: "restore.sh", flags: oneHost + " " + flags}
	}
	refused := func(d realDrill) realDrill {
		d.catches = "applications-work"
		d.detail = "the token is refused"
		d.place = "restore.sh:7"
		return d
	}
	waiting := fenced("runbook waits for the old revision", "")
	waiting.runbook = "waits.sh"

	cases := casesOf(
		realDrill{
			name: "database deleted", scenario: "disk-full", cluster: "systemd", runbook: "clears-snap.sh", flags: oneHost,
			catches: "every-member-serves", place: "clears-snap.sh:7",
		},
		realDrill{
			name: "only the newest log file kept", scenario: "disk-full", cluster: "systemd", runbook: "keeps-newest-wal.sh", flags: oneHost,
			catches: "every-member-serves", place: "keeps-newest-wal.sh:7",
		},
		refused(fenced("revision not bumped", "")),
		refused(fenced("revision bumped too little", "--arg=--bump-revision=2000 --arg=--mark-compacted")),
		fenced("revision bumped", "--arg=--bump-revision=1000000000 --arg=--mark-compacted"),
	)
	return append(cases, waiting.asCase().expecting(func(report reports.Report) {
		expectVerdict(report, harness.Inconclusive)
		expectFinding(report, "applications-work", harness.Inconclusive, "the drill's own writes passed the old revision")
	}))
}

// expectAged fails if a runbook on real hosts has met a new cluster.
func expectAged(report reports.Report) {
	GinkgoHelper()
	ev := evidenceOf(GinkgoT(), report)
	ranRunbook := len(ev.Steps) > 0 && ev.Steps[0].Kind == harness.StepRunbook
	if ranRunbook && ev.Occurrence != harness.SecondTime {
		Expect(ev.Aged).To(BeTrue(), "the cluster was not aged")
	}
}
