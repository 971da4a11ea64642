package scenarios_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// replacementRunbooks leads there from a sample cluster, and from the sample runbooks.
const replacementRunbooks = "../../../scenarios/testdata/replacements/"

// replacementDrill is a drill that loses hosts.
type replacementDrill struct {
	realDrill
	kind harness.Replacement
	// members are the hosts of the recovered cluster. It is nil if the drill is violated.
	members []string
	// also has further assertions.
	also func(reports.Report)
}

var replacementDrills = []replacementDrill{
	{kind: harness.ReplacementBooted, members: []string{"m1", "m2", "m3"}, also: expectStartsWithoutData("m2", "m3"),
		name: "booted and stopped first", scenario: "quorum-lost", cluster: "kubeadm", runbook: "kubeadm-crictl.sh"},
	{kind: harness.ReplacementBooted, also: expectStartsWithoutData("m1"),
		name: "booted and taken for unused", scenario: "quorum-lost", cluster: "systemd", runbook: replacementRunbooks + "expects-no-data.sh",
		flags: "--members 1 --on m1", catches: "procedure-completed", place: "expects-no-data.sh:6"},

	{kind: harness.ReplacementEmpty, members: []string{"m1", "m2", "m3"},
		name: "empty and configured", scenario: "member-lost", cluster: "systemd", runbook: replacementRunbooks + "configure-and-join.sh",
		flags: "--arg {victim-id}"},
	{kind: harness.ReplacementEmpty, members: []string{"m1", "m2", "m3"},
		name: "empty with new disks", scenario: "member-lost", cluster: "testdata/own-disks", runbook: "joins-with-new-disks.sh",
		flags: "--victim db-3 --arg {victim-id}"},
	{kind: harness.ReplacementEmpty,
		name: "empty and taken for configured", scenario: "member-lost", cluster: "systemd", runbook: replacementRunbooks + "join.sh",
		flags: "--arg m1 --arg {victim-id} --arg m3", catches: "procedure-completed", cause: "does not install /etc/default/etcd"},

	{kind: harness.ReplacementNew, members: []string{"m1", "m2", "m4"},
		name: "new with Docker", scenario: "member-lost", cluster: "docker", runbook: "docker-new-machine.sh",
		flags: "--victim m3 --arg {survivor} --arg {victim-id} --arg {replacement}"},
	{kind: harness.ReplacementNew, members: []string{"m1", "m2", "m4"},
		name: "new with TLS and addresses", scenario: "member-lost", cluster: "tls", runbook: replacementRunbooks + "join-with-tls.sh",
		flags: "--arg {victim-id} --arg {replacement-address}"},
	{kind: harness.ReplacementNew,
		name: "new and added with the old URL", scenario: "member-lost", cluster: "systemd", runbook: replacementRunbooks + "join.sh",
		flags: "--arg m1 --arg {victim-id} --arg {replacement} --arg http://m3:2380", catches: "members-are", cause: "member at http://m3:2380"},

	{kind: harness.ReplacementNone, members: []string{"m1"}, also: expectSplitBrain(harness.Violated),
		name: "none and the survivor restored", scenario: "quorum-lost", cluster: "systemd", runbook: "restore-on-hosts.sh", flags: "--arg m1"},
	{kind: harness.ReplacementNone, members: []string{"m1", "m2"},
		name: "none and the member removed", scenario: "member-lost", cluster: "kubeadm", runbook: replacementRunbooks + "join.sh",
		flags: "--arg m1 --arg {victim-id}"},
	{kind: harness.ReplacementNone,
		name: "none and three members restored", scenario: "quorum-lost", cluster: "docker", runbook: replacementRunbooks + "restores-three-members.sh",
		flags: "--on m1", catches: "procedure-completed", place: "restores-three-members.sh:8"},

	{kind: harness.ReplacementPrepared,
		name: "prepared and rebooted", scenario: "quorum-lost", cluster: "systemd", runbook: replacementRunbooks + "reboots-first.sh",
		catches: "cut-at-snapshot", cause: "2 empty members on m2 and m3 formed a majority"},
	{kind: harness.ReplacementPrepared, members: []string{"m1", "m2", "m3"},
		name: "another peer port", scenario: "member-lost", cluster: "systemd", runbook: replacementRunbooks + "join.sh",
		flags: "--arg m1 --arg {victim-id} --arg m3 --arg http://m3:12380"},
	{kind: harness.ReplacementPrepared, members: []string{"m1", "m2", "m3", "m4", "m5"}, also: expectLost("m2", "m5"),
		name: "two of five", scenario: "member-lost", cluster: "systemd", runbook: replacementRunbooks + "join.sh",
		flags: "--members 5 --victim m2,m5 --arg {survivor} --arg {victim-id} --arg {replacement}"},
	{kind: harness.ReplacementNone, members: []string{"m2", "m4"}, also: expectLost("m1", "m3", "m5"),
		name: "three of five", scenario: "quorum-lost", cluster: "systemd", runbook: "restore-on-hosts.sh",
		flags: "--members 5 --victim m1,m3,m5 --arg m2 --arg m4"},
}

func lostHostCases() (cases []drillCase) {
	for _, d := range replacementDrills {
		d.flags += " --rate 40 --replacement " + string(d.kind)
		c := d.asCase().expecting(d.expectReplaced)
		c.kind = "replacement"
		cases = append(cases, c)
	}
	return cases
}

func (d replacementDrill) expectReplaced(report reports.Report) {
	d.expect(report)
	ev := evidenceOf(GinkgoT(), report)
	Expect(ev.Replacement).To(HaveField("Kind", d.kind))
	if d.members != nil {
		var serving []string
		for _, view := range ev.After {
			if view.Serves {
				serving = append(serving, view.Host)
			}
		}
		Expect(serving).To(ConsistOf(d.members))
	}
	if d.also != nil {
		d.also(report)
	}
}

// expectStartsWithoutData asserts that etcd had started without data on these hosts when the runbook began.
func expectStartsWithoutData(hosts ...string) func(reports.Report) {
	return func(report reports.Report) {
		ev := evidenceOf(GinkgoT(), report)
		began, _ := ev.At(harness.ProcedureBegan)
		var started []string
		for _, start := range ev.Starts {
			if start.EtcdStart != nil && start.Data == harness.NoData && start.At > ev.Gone[start.Host] && ev.Gone[start.Host] > 0 && start.At < began {
				started = append(started, start.Host)
			}
		}
		Expect(started).To(ContainElements(hosts))
	}
}

func expectSplitBrain(want harness.Verdict) func(reports.Report) {
	return func(report reports.Report) {
		expectFinding(report, "dead-stay-out", harness.Held, "")
		expectFinding(report, "no-split-brain", want, "")
		Expect(findingOf(report, "no-split-brain").Kind).To(Equal(harness.Hazard))
	}
}

func expectLost(hosts ...string) func(reports.Report) {
	return func(report reports.Report) {
		Expect(report.Strikes).To(HaveExactElements(HaveField("Hosts", ConsistOf(hosts))))
	}
}
