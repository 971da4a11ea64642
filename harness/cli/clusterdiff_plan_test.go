package cli

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/drift"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/clusterimport"
)

// writeMembers replaces the directory "ours" with a cluster of these hosts.
func writeMembers(t *testing.T, hosts ...string) {
	t.Helper()
	gomega.NewWithT(t).Expect(os.RemoveAll("ours")).To(gomega.Succeed())
	var peers []string
	for _, host := range hosts {
		peers = append(peers, fmt.Sprintf("%s=http://%[1]s:2380", host))
	}
	for _, host := range hosts {
		writeInput(t, "ours/"+host+"/etc/systemd/system/etcd.service", fmt.Sprintf(`[Service]
ExecStart=/usr/bin/etcd --name %s --data-dir /var/lib/etcd --initial-cluster %s \
  --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://%[1]s:2380 \
  --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://%[1]s:2379
[Install]
WantedBy=multi-user.target
`, host, strings.Join(peers, ",")))
	}
}

func TestAnUpdateRenamesTheReplacedVictimOfAGeneratedPlan(t *testing.T) {
	const file = "plan/firedrill.yaml"
	g := gomega.NewWithT(t)
	p := newPlanApp(t)
	review := func(text string, update bool) (diff clusterimport.Report) {
		writeInput(t, file, text)
		plan, err := p.readPlan(file)
		g.Expect(err).NotTo(gomega.HaveOccurred())
		drift.Review{Plan: plan, Dir: "./ours", Update: update, Scenario: p.named, Warn: p.console.WarnOnce}.Victims(&diff)
		return diff
	}

	writeMembers(t, "db-1", "db-2", "db-3")
	p.call("init plan --cluster ours", exitHeld)
	generated := strings.ReplaceAll(fileText(t, file), "\n", "\r\n")
	expectTexts(t, generated, "victim: all-but-db-2", "victim: db-2", "victim: db-3")
	g.Expect(generated).NotTo(gomega.MatchRegexp(`\bm[123]\b`))

	writeMembers(t, "db-1", "db-2", "db-4")
	namesTheLine := gomega.ConsistOf(gomega.HaveField("Text", gomega.MatchRegexp(`firedrill.yaml, line \d+: the cluster has no victim db-3`)))
	g.Expect(review(generated, false).Differences).To(namesTheLine)
	g.Expect(fileText(t, file)).To(gomega.Equal(generated))

	g.Expect(review(generated, true).Updated).To(namesTheLine)
	updated := fileText(t, file)
	g.Expect(updated).To(gomega.Equal(strings.Replace(generated, "victim: db-3", "victim: db-4", 1)))
	p.call("test member-unstartable --plan "+file, exitHeld)
	p.same("the victim", p.jobs[0].Options.Victims, "[db-4]")

	released := strings.Replace(generated, "victim: db-3", "victim: m3", 1) // as 2a8ddb1e wrote it
	g.Expect(review(released, true)).To(gomega.BeZero())
	p.call("test member-unstartable --plan "+file, exitHeld)
	p.same("the victim of a released plan", p.jobs[0].Options.Victims, "[db-4]")

	writeMembers(t, "db-1", "db-4", "db-5")
	g.Expect(review(updated, true).Differences).To(gomega.BeEmpty())
	expectTexts(t, fileText(t, file), "victim: all-but-db-4")
	writeMembers(t, "db-1", "db-2", "db-4")

	chosen := strings.Replace(updated, "victim: each", "victim: db-3", 1)
	g.Expect(review(chosen, true).Differences).To(namesTheLine)
	g.Expect(fileText(t, file)).To(gomega.Equal(chosen))
}
