package scenarios_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// strangerCases have runbooks that depend on the user's nodes, variables and keys.
func strangerCases() []drillCase {
	const (
		ofCluster = "../../scenarios/testdata/strangers/"
		ofRunbook = "../" + ofCluster
		alone     = "--members 1 --on m1"
		secret    = "made-up-4711"
	)
	drillOf := func(name, cluster, runbook, flags string) realDrill {
		return realDrill{name: name, scenario: "data-lost", cluster: cluster, runbook: runbook, flags: flags}
	}
	violatedAt := func(place, output string) func(reports.Report) {
		return func(report reports.Report) {
			expectVerdict(report, harness.Violated)
			Expect(report.Lacks).To(BeEmpty())
			Expect(findingOf(report, "procedure-completed").Detail).To(And(ContainSubstring(place), ContainSubstring(output)))
		}
	}

	withoutTools := drillOf("tool that the nodes lack", "testdata/lacks", "run.sh", "")
	withoutTools.added = "-- cluster.yaml --\nsystem: {tools: []}\n" + restores

	given := drillOf("variable given", "systemd", ofRunbook+"needs-variable.sh", alone+" --env REALLY=1 --env DEPLOY_TOKEN="+secret).asCase()
	runGiven := given.run
	given.run = func(ctx SpecContext, on place) reports.Report {
		report := runGiven(ctx, on)
		expectInNoFile(report.Directory, secret)
		return report
	}

	ownKeys := drillOf("TLS keys in the project", ofCluster+"site", "", "")
	keys := ownKeys.asCase()
	keys.run = func(ctx SpecContext, _ place) reports.Report {
		return drillAsUser(ctx, append(ownKeys.arguments(), "--runbook", projectWithKeys(ctx))...)
	}

	return []drillCase{
		drillOf("user that the nodes lack", "kubeadm", ofRunbook+"chown-etcd.sh", alone).asCase().expecting(violatedAt("chown-etcd.sh:10", "invalid user")),
		withoutTools.asCase().expecting(violatedAt("run.sh:2", "etcdutl: not found")),
		drillOf("facts of the nodes", ofCluster+"rocky", "restore.sh", "--on db-1").asCase(),
		drillOf("wrapper of etcdctl", ofCluster+"site", "../own-etcdctl.sh", "--on db-1").asCase(),
		given.expecting(func(report reports.Report) {
			expectHeld(report)
			Expect(report.Rerun).To(ContainSubstring("--env 'REALLY=1' --env 'DEPLOY_TOKEN=***'"))
		}),
		drillOf("variable missing", "systemd", ofRunbook+"needs-variable.sh", alone).asCase().expecting(func(report reports.Report) {
			expectVerdict(report, harness.Inconclusive)
			Expect(report.Lacks).To(ConsistOf(And(
				HaveField("Name", "REALLY"), HaveField("Place", "needs-variable.sh:5"), HaveField("Remedy", ContainSubstring("--env REALLY=")))))
		}),
		keys,
	}
}

// projectWithKeys returns the runbook of a project that has a node's self-signed certificate and its key, and the key
// of an authority without its certificate.
func projectWithKeys(ctx SpecContext) string {
	if _, err := exec.LookPath("openssl"); err != nil {
		Skip("openssl is not installed")
	}
	authority, err := pki.New("theirs", time.Now())
	Expect(err).NotTo(HaveOccurred())
	project := copyWith("testdata/strangers/own-keys", `-- restore.sh --
[ "$(ssh root@db-1 'sha256sum </etc/etcd/ca.key')" = "$(sha256sum <secrets/ca.key)" ]
-- pki/db-1.crt --
-- secrets/ca.key --
`+string(authority.KeyPEM()))
	openssl := exec.CommandContext(ctx, "openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=db-1", "-keyout", "db-1.key", "-out", "db-1.crt")
	openssl.Dir, openssl.Stderr = filepath.Join(project, "pki"), GinkgoWriter
	Expect(openssl.Run()).To(Succeed())
	return filepath.Join(project, "restore.sh")
}

func expectInNoFile(dir, text string) {
	GinkgoHelper()
	Expect(filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			Expect(os.ReadFile(name)).NotTo(ContainSubstring(text), name)
		}
		return err
	})).To(Succeed())
}
