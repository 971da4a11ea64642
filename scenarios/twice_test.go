package scenarios_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// twiceCases are drills with --twice. Their report is that of the second time.
func twiceCases() (cases []drillCase) {
	for _, d := range []realDrill{
		{name: "works once", scenario: "data-lost", cluster: "systemd", runbook: "works-once.sh", catches: "procedure-completed", says: "not empty"},

		{name: "data lost", scenario: "data-lost", cluster: "systemd", runbook: "restore-with-marks.md"},
		{name: "member corrupt", scenario: "member-corrupt", cluster: "systemd", runbook: "replace-member.md", flags: "--set BAD-SERVER=m3"},
		{name: "certificates expired", scenario: "certificates-expired", cluster: "systemd", runbook: "renew-certificates.sh"},
		{name: "addresses changed", scenario: "addresses-changed", cluster: "tls", runbook: "../../runbooks/real/new-addresses.sh"},
		{name: "prefix deleted", scenario: "prefix-deleted", cluster: "systemd", runbook: "restore-before-deletion.sh", flags: "--input yes --rate 30 --writers 2"},
		{name: "disk full", scenario: "disk-full", cluster: "systemd", runbook: "free-disk-space.sh"},
		{name: "backup job", scenario: "quorum-lost", cluster: "backup-job", runbook: "restore.sh"},
		{name: "authentication", scenario: "quorum-lost", cluster: "auth", runbook: "restore.sh"},
	} {
		d.flags += " --twice"
		c := d.asCase().expecting(func(report reports.Report) {
			Expect(report.Occurrence).To(Equal(harness.SecondTime), "%s", explain(report))
			Expect(evidenceOf(GinkgoT(), report).DatasetBefore.Keys).To(BeNumerically(">", 200), "the preloaded keys, and those of the first time")
			d.expect(report)
		})
		c.kind = "twice"
		cases = append(cases, c)
	}
	return cases
}
