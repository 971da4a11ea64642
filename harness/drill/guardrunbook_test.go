package drill

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// quorumLostWith returns a disaster whose runbook has these commands.
func quorumLostWith(t *testing.T, commands string) harness.Scenario {
	t.Helper()
	path := filepath.Join(t.TempDir(), "restore.sh")
	if err := os.WriteFile(path, []byte("#!/bin/bash\n"+commands+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	return scenarios.Disasters()[0].Changed(func(s *harness.Scenario) { s.Recover = recovery.Runbook{Path: path} })
}

// hostlessRuntime ends a drill before its runbook can run.
type hostlessRuntime struct{}

var errHostless = errors.New("there are no hosts")

func (hostlessRuntime) Name() string { return "process" }

func (hostlessRuntime) Build(context.Context, string) (harness.Rack, error) { return nil, errHostless }

func TestRunOnlyWarnsOfAnUnsafeRunbook(t *testing.T) {
	g := gomega.NewWithT(t)
	s := quorumLostWith(t, "ssh db.invalid true")
	var warnings []string
	o := Options{Out: t.TempDir(), Warn: func(text string) { warnings = append(warnings, text) }}

	g.Expect(GuardRunbook(s, o, false)).To(gomega.MatchError(gomega.HavePrefix("refusing to run")))
	_, err := Run(t.Context(), hostlessRuntime{}, s, o)
	g.Expect(err).To(gomega.MatchError(errHostless))
	g.Expect(warnings).To(gomega.ConsistOf(gomega.ContainSubstring("may act on this machine or on real servers")))

	o.Cluster = "systemd"
	g.Expect(GuardRunbook(s, o, false)).To(gomega.Succeed())
}
