package scenarios_test

import (
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	"github.com/onsi/gomega/gexec"

	"github.com/etcd-firedrill/firedrill/reports"
)

// tlsPassword enables authentication in the sample cluster tls. With tlsLogin, a runbook's etcdctl can log in to it.
const (
	tlsPassword = "-- cluster.yaml --\nauth: password\npasswords: {root: made-up-7}\n"
	tlsLogin    = "--env ETCDCTL_USER=root:made-up-7 --env ETCDCTL_CACERT=/etc/ssl/etcd/ssl/ca.pem " +
		"--env ETCDCTL_CERT=/etc/ssl/etcd/ssl/operator.pem --env ETCDCTL_KEY=/etc/ssl/etcd/ssl/operator-key.pem"
)

func quotaCases() (cases []drillCase) {
	const (
		disaster = "quota-exceeded"
		runbooks = "../../../scenarios/testdata/quota/"
		gib      = int64(1 << 30)
	)
	for _, d := range []struct {
		realDrill
		configured int64 // the quota that the drill has reduced
	}{
		{realDrill{name: "quota freed", cluster: "tls", added: tlsPassword,
			flags: "--runbook " + realRunbook("free-quota.sh") + " " + tlsLogin + " --env ETCDCTL_ENDPOINTS=https://192.0.2.11:7379"}, 2 * gib},
		{realDrill{name: "quota freed with etcd 3.4", cluster: "systemd", runbook: "free-quota.sh", flags: "--members 1", etcd34: true}, 2 * gib},
		{realDrill{name: "quota raised twice", cluster: "config-file", runbook: runbooks + "doubles-in-file.sh", flags: "--twice"}, 8 * gib},
		{realDrill{name: "quota raised in Compose", cluster: "docker", runbook: runbooks + "raises-in-compose.sh", flags: "--members 1 --on m1"}, 2 * gib},
		{realDrill{name: "one member defragmented", cluster: "systemd", runbook: runbooks + "defragments-one.sh", flags: "--on m1",
			catches: "space-freed", detail: "m2", place: "defragments-one.sh:7", cause: "was not defragmented"}, 2 * gib},
		{realDrill{name: "alarm only disarmed", cluster: "kubeadm", runbook: runbooks + "restarts-and-disarms.sh",
			flags:   "--members 1 --on m1 --etcd-arg=--quota-backend-bytes=8589934592",
			catches: "space-freed", place: "restarts-and-disarms.sh:9", cause: "still fill the quota"}, 8 * gib},
	} {
		d.scenario = disaster
		d.flags += " --rate 40 --within 2m"
		cases = append(cases, d.asCase().expecting(func(report reports.Report) {
			d.expect(report)
			ev := evidenceOf(GinkgoT(), report)
			Expect(ev.ReducedQuotas).To(And(HaveLen(len(ev.BornHosts)), HaveEach(HaveField("Configured", d.configured))))
			if d.catches == "" {
				Expect(report.Assumed).To(ContainElement(ContainSubstring("instead of the configured")))
			}
		}))
	}

	// On a busy machine, the outage may be reported first.
	return append(cases, byAlertedTeam(disaster, "etcd has raised the alarm NOSPACE|etcd acknowledges no writes", "etcd-quota.sh"))
}

// byAlertedTeam is byTeam for a disaster that leaves reads working. The team waits for an alarm that matches symptom.
func byAlertedTeam(disaster, symptom, runbook string) drillCase {
	return gameDayCase(disaster, disaster, func(ctx SpecContext, rt place) reports.Report {
		day := openDoors(ctx, rt, disaster, time.Second)
		Eventually(ctx, day.told).Should(gbytes.Say(symptom))
		ann, did := day.shell(ctx, "ann", "sh "+sampleRunbook(runbook)(ctx)+" </dev/null && firedrill gameday --done\nexit $?\n")
		Eventually(ctx, ann).Should(gexec.Exit(0), func() string { return string(did.Contents()) })
		return day.after(ctx)
	}).expecting(func(report reports.Report) {
		Expect(heldGameDay(report).Symptom).To(MatchRegexp(symptom))
	})
}
