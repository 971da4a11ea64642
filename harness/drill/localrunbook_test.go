package drill

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// quorumLostByRunbook returns a disaster whose runbook does nothing.
func quorumLostByRunbook(t *testing.T) harness.Scenario {
	return scenarios.Disasters()[0].Changed(func(s *harness.Scenario) { s.Recover = emptyRunbook(t) })
}

// hostlessRuntime ends a drill before it has a host.
type hostlessRuntime struct{}

var errHostless = errors.New("there are no hosts")

func (hostlessRuntime) Name() string { return "process" }

func (hostlessRuntime) Build(context.Context, string) (harness.Rack, error) { return nil, errHostless }

func TestALocalRunbookMustBeAllowed(t *testing.T) {
	g := gomega.NewWithT(t)
	s := quorumLostByRunbook(t)
	o := Options{Out: filepath.Join(t.TempDir(), "runs")}

	_, err := Run(t.Context(), hostlessRuntime{}, s, o)
	g.Expect(err).To(gomega.MatchError(ErrUnsuited))
	g.Expect(err).To(gomega.MatchError(gomega.ContainSubstring("restore.sh would run on this machine")))
	_, err = os.Stat(o.Out)
	g.Expect(err).To(gomega.MatchError(os.ErrNotExist))
	g.Expect(Validate(s, Options{Cluster: "systemd"})).To(gomega.Succeed())

	o.AllowUnsafeRunbook = true
	_, err = Run(t.Context(), hostlessRuntime{}, s, o)
	g.Expect(err).To(gomega.MatchError(errHostless))
}
