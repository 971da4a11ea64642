package scenarios_test

import (
	"os"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gexec"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/reports"
)

// dockerRunbooks leads there from a sample cluster, and from the sample runbooks.
const dockerRunbooks = "../../../scenarios/testdata/docker/"

var dockerDrills = []realDrill{
	{name: "unit-restore", scenario: "quorum-lost", cluster: "docker-unit", runbook: "restore.sh"},
	{name: "unit-no-mount", scenario: "quorum-lost", cluster: "docker-unit", runbook: dockerRunbooks + "unit-no-mount.sh",
		place: "unit-no-mount.sh:9", catches: "cut-at-snapshot", says: "empty"},
	{name: "unit-no-shell", scenario: "quorum-lost", cluster: "docker-unit", runbook: dockerRunbooks + "unit-no-shell.sh",
		place: "unit-no-shell.sh:8", catches: "procedure-completed", detail: "127"},
	{name: "hosts-restore", scenario: "quorum-lost", cluster: "compose-hosts", runbook: "restore.sh"},
	{name: "hosts-wrong-volume", scenario: "quorum-lost", cluster: "compose-hosts", runbook: dockerRunbooks + "hosts-wrong-volume.sh",
		place: "hosts-wrong-volume.sh:8", catches: "cut-at-snapshot", says: "empty"},
	{name: "hosts-force-stays", scenario: "quorum-lost", cluster: "compose-hosts", runbook: dockerRunbooks + "hosts-force-stays.sh",
		place: "hosts-force-stays.sh:9", catches: "restart-keeps-members"},
	{name: "hosts-no-restart", scenario: "quorum-lost", cluster: "compose-hosts", runbook: dockerRunbooks + "hosts-no-restart.sh",
		place: "hosts-no-restart.sh:13", catches: "manifests-sound", detail: "restart policy"},

	{name: "data lost", scenario: "data-lost", cluster: "docker", runbook: "docker-restore.sh"},
	{name: "first member lost", scenario: "member-lost", cluster: "docker", runbook: dockerRunbooks + "docker-replace.sh", flags: "--victim m1 --arg m1"},
	{name: "member corrupt", scenario: "member-corrupt", cluster: "docker", runbook: dockerRunbooks + "docker-replace.sh", flags: "--arg m3"},
	{name: "certificates expired", scenario: "certificates-expired", cluster: "docker", runbook: "docker-renew-certificates.sh", flags: "--on each"},
	{name: "addresses changed", scenario: "addresses-changed", cluster: "docker", runbook: "docker-new-addresses.sh"},
	{name: "prefix deleted", scenario: "prefix-deleted", cluster: "docker", runbook: "docker-before-deletion.sh"},
	{name: "full volumes", scenario: "disk-full", cluster: "compose-hosts", runbook: "../../runbooks/real/free-disk-space.sh"},

	{name: "oneshot unit", scenario: "data-lost", cluster: "../../scenarios/testdata/docker/oneshot", runbook: "restore.sh", flags: "--on kv-1 --twice"},
	{name: "as a tool", scenario: "data-lost", cluster: "systemd", runbook: dockerRunbooks + "as-a-tool.sh", flags: "--members 1 --on m1"},
}

func dockerCases() []drillCase {
	cases := append(casesOf(dockerDrills...), composeCases()...)
	for _, complication := range []string{"host-unreachable", "disk-full"} {
		c := realDrill{name: "with " + complication, scenario: "quorum-lost", cluster: "docker", runbook: "docker-restore.sh", flags: "--complication " + complication}
		cases = append(cases, c.asCase().expecting(night{outcome: reports.ComplicationStopped, check: stillThere, says: dataOfM1}.expect))
	}
	day := gameDayCase("game day", "member-lost", playWithDocker)
	day.on = []place{onRealHosts}
	cases = append(cases, day, givesUpCase())
	for i := range cases {
		cases[i].kind = "docker"
	}
	return cases
}

// givesUpCase has a sample that cannot succeed, because a disk is full. It must end by itself, before the drill's deadline.
func givesUpCase() drillCase {
	c := realDrill{name: "hosts-gives-up", scenario: "data-lost", cluster: "compose-hosts", runbook: "restore.sh", flags: "--rate 40 --complication disk-full"}
	return c.asCase().expecting(night{outcome: reports.ComplicationStopped, check: stillThere, says: "is still in the backup store"}.expect)
}

func playWithDocker(ctx SpecContext, _ place) reports.Report {
	runbook, err := os.ReadFile(realRunbook(dockerRunbooks + "docker-replace.sh"))
	Expect(err).NotTo(HaveOccurred())
	day := openDoors(ctx, onContainers, "member-lost", time.Second, "--cluster", "docker", "--base-image", debian.BaseImage(GinkgoT()))
	ann, did := day.shell(ctx, "ann", "cat >replace.sh <<'END'\n"+string(runbook)+`END
until ssh -n -o ConnectTimeout=2 m3 docker ps --quiet --filter status=created | grep .; do sleep 1; done
bash replace.sh m3 </dev/null && firedrill gameday --done
exit $?
`)
	Eventually(ctx, ann).Should(gexec.Exit(0), func() string { return string(did.Contents()) })
	return day.after(ctx)
}
