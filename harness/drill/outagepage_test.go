package drill

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/workstation"
	"github.com/etcd-firedrill/firedrill/harness/gameday"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

func TestATeamGetsItsOutagePageInSpiteOfAnExclusion(t *testing.T) {
	g := NewWithT(t)
	dir := t.TempDir()
	for _, name := range []string{"README.md", "notes.md", "rebuild.sh", "restore.sh"} {
		g.Expect(os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"), 0o644)).To(Succeed())
	}
	restore := filepath.Join(dir, "restore.sh")
	disaster := scenarios.Disasters()[0]
	disaster.Recover = recovery.Team{}

	p, err := newDraftPlan(disaster, Options{
		Cluster: "systemd", NotCopied: []string{filepath.Join(dir, "*.md")},
		GameDay: &GameDay{
			Book:     []string{restore},
			Runbooks: []TeamRunbook{{Path: filepath.Join(dir, "rebuild.sh")}, {Path: restore}},
			Open:     func(context.Context, gameday.Exercise, string) error { return nil },
		},
	})
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(workstation.TeamRunbooks(p.teamRunbooks).OutagePages()).To(ConsistOf("/opt/runbook/README.md"))
	g.Expect(p.reference.Name).To(Equal("restore.sh"))
	g.Expect(p.reference.Files.Omitted).To(ConsistOf(HaveField("Name", "notes.md")))
}
