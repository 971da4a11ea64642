package scenarios_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// bootClusters leads from fixtures/clusters to the clusters of these cases.
const bootClusters = "../../scenarios/testdata/boot/"

// Additions to these clusters.
const (
	withSecondService = `-- app-1/srv/kv/compose.yaml --
  app: {image: "example.org/kv/server:1", entrypoint: [sh, -c, sleep 9999], init: true, deploy: {resources: {limits: {cpus: "64"}}}}
`
	waitsForHealth = `-- cluster.yaml --
docker-start: cd /srv/kv && docker compose up -d --wait
auth: password
passwords: {root: made-up-1}
-- app-1/srv/kv/compose.yaml --
    cpus: 1
    cpuset: "63"
    cpu_shares: 512
`
	checksRoot   = `    healthcheck: {test: "etcdctl --user root:made-up-1 user get root", interval: 2s, retries: 30}`
	checksNobody = `    healthcheck: {test: "etcdctl --user root:made-up-1 user get nobody", interval: 2s, retries: 2}`

	withMorePrerequisites = `-- kv-1/etc/systemd/system/etcd.service.d/node.conf --
[Unit]
BindsTo=dev-disk-by\x2dlabel-kvdata.device
Requires=vault.service logs.mount register.service prepare.service
After=dev-disk-by\x2dlabel-kvdata.device vault.service logs.mount register.service prepare.service
-- kv-1/etc/systemd/system/register.service --
[Service]
Type=oneshot
ExecStart=/opt/cloud/register
-- kv-1/etc/systemd/system/prepare.service --
[Service]
Type=oneshot
ExecStart=/bin/true
`
)

func bootDrill(name, cluster, runbook, flags string) realDrill {
	return realDrill{name: name, scenario: "data-lost", cluster: bootClusters + cluster, runbook: runbook, flags: "--rate 40 " + flags}
}

// bootCases have clusters that must start as on the user's own machines.
func bootCases() []drillCase {
	forgets := bootDrill("entrypoint's password forgotten", "first-start", "forgets-password.sh", "--on app-1")
	forgets.added = withSecondService
	waits := bootDrill("entrypoint and health check", "first-start", "compose-restore.sh", "--on app-1")
	waits.added = waitsForHealth + checksRoot
	disk := bootDrill("units of the real node", "waits-for-disk", "restore.sh", "--on kv-1")
	disk.added = withMorePrerequisites
	quota := realDrill{name: "documented quota freed", scenario: "etcd-space-quota", cluster: "systemd",
		runbook: "../../../scenarios/testdata/quota/free-space.sh", flags: "--rate 40 --members 1"}

	return []drillCase{
		forgets.asCase().expecting(func(report reports.Report) {
			expectVerdict(report, harness.Violated)
			expectFinding(report, "procedure-completed", harness.Violated, "")
			expectFinding(report, "users-bind", harness.Held, "")
			Expect(report.StoppedAt).To(HaveField("Place", "forgets-password.sh:10"))
		}),
		waits.asCase().expecting(func(report reports.Report) {
			expectHeld(report)
			Expect(report.Assumed).NotTo(ContainElement(ContainSubstring("the entrypoint sets etcd up within")))
			Expect(report.Assumed).To(ContainElement("a complete setup by the entrypoint, which ran offline"))
		}),
		disk.asCase().expecting(func(report reports.Report) {
			expectHeld(report)
			for _, unit := range []string{"attach-volume.service", `dev-disk-by\x2dlabel-kvdata.device`, "vault.service", "logs.mount", "register.service"} {
				Expect(report.Assumed).To(ContainElement("a stub for " + unit))
			}
			Expect(report.Assumed).NotTo(ContainElement(ContainSubstring("prepare.service")))
		}),
		bootDrill("login profile", "profile", "uses-profile.md", "").asCase().expecting(expectHeld),
		bootDrill("Pod that sources a file", "sourced-pod", "restore.sh", "--on cp-1").asCase().expecting(expectHeld),
		quota.asCase().expecting(func(report reports.Report) {
			expectHeld(report)
			expectFinding(report, "space-freed", harness.Held, "")
			Expect(report.Assumed).To(ContainElement(ContainSubstring("instead of the configured")))
		}),
	}
}

var _ = Describe("a failed boot", func() {
	It("names the health check", Label("failed-boot"), alwaysLive(onRealHosts), SpecTimeout(specTimeout), func(ctx SpecContext) {
		onRealHosts.mustSupport(named("data-lost"))
		unhealthy := bootDrill("", "first-start", "compose-restore.sh", "--on app-1")
		unhealthy.added = waitsForHealth + checksNobody
		cmd := commandOf(ctx, append([]string{"run", "--out", runsDir()}, unhealthy.arguments()...)...)
		out, _ := cmd.CombinedOutput()
		GinkgoWriter.Print(string(out))
		Expect(cmd.ProcessState.ExitCode()).To(Equal(3))
		Expect(string(out)).To(MatchRegexp(`on app-1, the health check ".*user get nobody" of the container kv fails`))
		Expect(string(out)).NotTo(MatchRegexp("made-up-1|need the network"))
	})
})
