package cli

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestAPlanForAnOldEtcdIsNotProven(t *testing.T) {
	const unwritten = "never run data-lost: write runbooks/restore.sh, because no starter runbook fits"
	for version, want := range map[string][]string{
		"3.4.23": {"no runbook: quorum-lost, data-lost"},
		"3.4.10": {unwritten, "upgrade to 3.4.27", "next: firedrill help test-a-runbook"},
		"3.3.25": {unwritten, "require etcd 3.4 to 3.7"},
	} {
		t.Run(version, func(t *testing.T) {
			p := newPlanApp(t)
			p.call("cluster new ours/nodes", exitHeld)
			t.Chdir("ours")
			writeInput(t, "nodes/cluster.yaml", "etcd-version: "+version+"\n")
			p.call("init --cluster ./nodes", exitHeld)
			p.call("status", exitInconclusive, want...)

			writeInput(t, "runbooks/restore.sh", "#!/bin/bash\nssh m1 true\n")
			p.call("status", exitInconclusive, "next: firedrill test")
		})
	}
}

func TestAClusterDiffCountsWhileNoRunbookIsWritten(t *testing.T) {
	s := newStatusApp(t)
	writeInput(t, "cluster/cluster.yaml", "etcd-version: 3.3.25\n")
	writeInput(t, planfile.Name, "{cluster: ./cluster, disasters: {data-lost: {runbook: runbooks/unwritten.sh}}}")
	checksum, _, err := layout.Checksums(nil, "cluster")
	s.must(err)
	s.must(results.SaveDiff(defaultRunsDir, results.Diff{Time: time.Now(), Cluster: "cluster", Verdict: results.DiffUnchanged, Checksum: checksum}))
	s.call("status", exitInconclusive, "no starter runbook fits", "passed 0m ago cluster diff")

	writeInput(t, "cluster/cluster.yaml", "etcd-version: 3.3.26\n")
	s.call("status", exitInconclusive, "changed since 0m ago cluster diff")
}
