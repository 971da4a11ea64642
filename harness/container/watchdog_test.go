//go:build linux

package container

import (
	"context"
	"syscall"
	"testing"

	"github.com/moby/moby/client"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestRealHostsStopWithoutTheHarnessUnlessTheyAreKept(t *testing.T) {
	for name, opt := range map[string]Options{"with a user namespace": {}, "confined": {NoUserNamespace: true}} {
		t.Run(name, func(t *testing.T) {
			r := newRealTestWith(t, opt, 2, func(*layout.Cluster) {})
			ctx := t.Context()
			kept := r.provision(harness.HostSpec{Name: "m1"})
			abandoned := r.provision(harness.HostSpec{Name: "m2"})
			workstation := r.workstation()
			r.Expect(watchdog.Keep(ctx, kept)).To(Succeed())

			for _, h := range []harness.Host{kept, abandoned} {
				r.Expect(h.PowerOff(ctx)).To(Succeed())
				r.Expect(h.PowerOn(ctx)).To(Succeed())
			}
			_, err := abandoned.AwaitEtcd(ctx, "etcd to start", func(s harness.EtcdState) bool { return s.PID != 0 })
			r.Expect(err).NotTo(HaveOccurred())
			r.Expect(abandoned.Signal(ctx, syscall.SIGSTOP)).To(Succeed())
			r.bash(workstation, "setsid tail -f /dev/null >/dev/null 2>&1 &")

			// The kept host loses its session first, so that its watchdog expires before the others.
			r.Expect(kept.(interface{ Close() error }).Close()).To(Succeed())
			r.bash(workstation, "sleep 3")
			r.abandon()

			r.Eventually(r.commandsIn).WithArguments("m2").Should(BeEmpty(), "the container of a host ends")
			r.Eventually(r.commandsIn).WithArguments(workstation.Name()).Should(ConsistOf("/bin/sleep infinity"))
			r.Expect(r.commandsIn("m1")).To(ContainElements(ContainSubstring("agent real"), ContainSubstring("etcd")))
		})
	}
}

// abandon ends all sessions without stopping or keeping a host, as the death of the harness does.
func (r realTest) abandon() {
	_, _, err := r.rack.hosts.Close(func(*agent.Host) error { return nil })
	r.Expect(err).NotTo(HaveOccurred())

	r.t.Cleanup(func() {
		ctx := context.WithoutCancel(r.t.Context())
		for _, m := range r.rack.machines {
			r.Expect(r.rack.runtime.engine.removeContainer(ctx, r.rack.containerName(m.Host))).To(Succeed())
		}
		r.Expect(r.rack.release(ctx, false)).To(Succeed())
	})
}

// commandsIn returns the command lines of the processes in a host's container.
func (r realTest) commandsIn(host string) ([]string, error) {
	api := r.rack.runtime.engine.api
	name := r.rack.containerName(host)
	inspected, err := api.ContainerInspect(r.t.Context(), name, client.ContainerInspectOptions{})
	if err != nil || !inspected.Container.State.Running {
		return nil, err
	}

	top, err := api.ContainerTop(r.t.Context(), name, client.ContainerTopOptions{})
	var commands []string
	for _, columns := range top.Processes {
		commands = append(commands, columns[len(columns)-1])
	}
	return commands, err
}
