package cli

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/generate"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestAPasswordInDockerStartIsReportedButNotRepeated(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	writeInput(t, "c/cluster.yaml", "etcd-version: 3.6.5\ndocker-start: docker run -d --name etcd --restart always --network host "+
		"-e ETCDCTL_USER=root:Dummy41kP9x -v /var/lib/etcd:/data quay.io/coreos/etcd:v3.6.5 /usr/local/bin/etcd --data-dir /data\n"+
		"auth: password\npasswords:\n  root: REDACTED\n")
	writeInput(t, "c/db-1/etc/app.env", "DB_PASSWORD=REDACTED\nLEVEL=info\nAPI_TOKEN=Dummy77qL2z\n")
	writeInput(t, "c/db-1/etc/root.pw", "REDACTED\n")
	g.Expect(generate.SecretsWarning("./c", nil)).To(HaveSuffix("files:\n  c/cluster.yaml:2\n  c/db-1/etc/app.env:3"))

	runbook, err := generate.Starter(drill.Options{Cluster: "./c"}, "data-lost")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(runbook.Warnings).To(ContainElement(HavePrefix("docker-start in cluster.yaml seems to contain a secret")))
	g.Expect(runbook.Warnings).NotTo(ContainElement(ContainSubstring("Dummy")))
}

func TestBuiltInClustersHaveNoSuspectLines(t *testing.T) {
	for _, cluster := range layout.Builtins {
		NewWithT(t).Expect(generate.SecretsWarning(cluster, nil)).To(BeEmpty())
	}
}
