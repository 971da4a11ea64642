package cli

import (
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// emptyReplacementDrill enters a new plan, and returns its drill with one reinstalled machine.
func emptyReplacementDrill(t *testing.T, cluster string, flags ...string) []string {
	t.Helper()
	enterNewPlan(t, cluster)
	return append([]string{"test", "member-lost", "--victim", "m2", "--replacement", "empty", "--rate", "40"}, flags...)
}

func TestRealHostsOfKubeadmGetTheirFilesFromTheirArchives(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	wantOutput(t, `\bPASSED\b`, emptyReplacementDrill(t, "../../fixtures/clusters/kubeadm-tls"))
}

func TestRealHostsGetTheirFilesFromTheirArchives(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	kept := keepDrill(t, emptyReplacementDrill(t, "testdata/starters/cluster", "--keep"))
	wantOutput(t, `\bPASSED\b`, []string{"check", "firedrill-runs/latest"})

	for _, name := range []string{"one-machine", "two-machines", "all-machines", "misfits", "changed-key"} {
		t.Run(name, func(t *testing.T) {
			if output, err := kept.asOperator("timeout 10m bash reinstalled/" + name + ".sh").CombinedOutput(); err != nil {
				t.Errorf("the case ended with %v, want success:\n%s", err, output)
			}
		})
	}
}

func TestRealHostsRecoverAfterAPackageHasStartedEtcd(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	args := totalLossDrill(t, "testdata/starters/debian-cluster")
	args[slices.Index(args, "--runbook")+1] = "runbooks/after-package.sh"
	wantOutput(t, `(?m)^PASSED `, args)
}
