//go:build linux

package container

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/moby/moby/client"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestRealHostsNeedAnExecOnlyWithoutTheDirectSocket(t *testing.T) {
	r := newRealTest(t, 1, func(*layout.Cluster) {})
	m1 := r.provision(harness.HostSpec{Name: "m1"})
	inspect := func() client.ContainerInspectResult {
		made, err := r.rack.runtime.engine.api.ContainerInspect(t.Context(), r.rack.containerName("m1"), client.ContainerInspectOptions{})
		r.Expect(err).NotTo(HaveOccurred())
		return made
	}
	execsAfterPowerCut := func() []string {
		r.Expect(m1.PowerOff(t.Context())).To(Succeed())
		r.Expect(m1.PowerOn(t.Context())).To(Succeed())
		return inspect().Container.ExecIDs
	}
	dir := ""
	for _, m := range inspect().Container.Mounts {
		if m.Destination == realhost.DirectDir {
			dir = m.Source
		}
	}
	if dir == "" {
		t.Skip("this engine gives a host no direct socket")
	}

	r.Expect(execsAfterPowerCut()).To(BeEmpty())
	r.Expect(r.bash(m1, "test -e "+realhost.DirectDir+" || echo absent")).To(Equal("absent"))

	r.Expect(os.Remove(filepath.Join(dir, realhost.DirectSocket))).To(Succeed())
	r.Expect(execsAfterPowerCut()).NotTo(BeEmpty())
	r.Expect(r.bash(m1, "echo up")).To(Equal("up"))

	r.Expect(r.rack.Close(t.Context(), false)).To(Succeed())
	r.Expect(dir).NotTo(BeAnExistingFile())
}
