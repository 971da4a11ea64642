//go:build linux

package container

import (
	"testing"

	"github.com/moby/moby/client"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func (r realTest) containerID(host string) string {
	r.t.Helper()
	made, err := r.rack.runtime.engine.api.ContainerInspect(r.t.Context(), r.rack.containerName(host), client.ContainerInspectOptions{})
	r.Expect(err).NotTo(HaveOccurred())
	return made.Container.ID
}

func TestRealHostsInheritNothingFromALostHostOrAnEarlierDrill(t *testing.T) {
	const (
		change = `touch {,/etc,/usr/bin,/var/lib/etcd,/var/tmp,/run,/dev/shm}/mark; rm /usr/bin/jq; echo mark >>/etc/debian_version
hostname mark; iptables -N mark; systemd-run --quiet --unit mark sleep infinity`
		describe = `ls {,/etc,/usr/bin,/var/lib/etcd,/var/tmp,/run,/dev/shm}/mark /usr/bin/jq 2>/dev/null; grep mark /etc/debian_version
hostname; iptables -S | grep mark; pgrep -x sleep; systemctl is-enabled etcd; systemctl is-active etcd`
		asNew = "/usr/bin/jq\nm1\nenabled\ninactive"
	)
	spec := harness.HostSpec{Name: "m1"}
	r := newRealTest(t, 1, func(*layout.Cluster) {})
	lost := r.provision(spec)
	container := r.containerID("m1")
	r.Expect(r.bash(lost, change)).To(BeEmpty())
	r.Expect(r.bash(lost, describe)).To(ContainSubstring("/etc/mark"))

	next := newRealTest(t, 1, func(*layout.Cluster) {})
	r.Expect(next.bash(next.provision(spec), describe)).To(Equal(asNew), "the host of the next drill")

	r.Expect(lost.Destroy(t.Context())).To(Succeed())
	replacement := r.provision(spec)
	r.Expect(r.containerID("m1")).To(Equal(container), "the replacement needs no new container")
	r.Expect(r.bash(replacement, describe)).To(Equal(asNew), "the replacement")
	r.Expect(lost.PowerOff(t.Context())).To(MatchError(harness.ErrHostGone))

	r.Expect(replacement.Destroy(t.Context())).To(Succeed())
	r.Expect(r.rack.Close(t.Context(), false)).To(Succeed())
	RegisterTestingT(t) // for leftovers
	r.Expect(leftovers(r.rack.drill)).To(BeEmpty())
}

func TestRealHostsThatMovedAreReplacedAtTheirNewAddress(t *testing.T) {
	r := newRealTest(t, 1, func(*layout.Cluster) {})
	lost := r.provision(harness.HostSpec{Name: "m1"})
	r.Expect(lost.PowerOff(t.Context())).To(Succeed())
	r.Expect(r.rack.Move(t.Context(), "m1")).To(Succeed())
	r.Expect(lost.PowerOn(t.Context())).To(Succeed())
	r.Expect(r.bash(lost, "hostname -I")).To(Equal("203.0.113.1"))
	r.Expect(lost.Destroy(t.Context())).To(Succeed())
	r.Expect(r.bash(r.provision(harness.HostSpec{Name: "m1"}), "hostname -i")).To(Equal("203.0.113.1"))
}
