package runtimetest

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
)

func (b *bench) movedHost(ctx SpecContext) {
	host := b.faultable(ctx, harness.Faultable{Address: true}, 1)[0]
	rack := b.rack.(optional.MovingRack)
	boot(ctx, host)
	Expect(put(ctx, host, "kept", "through the move")).To(Succeed())
	former := host.PeerAddress()
	Expect(rack.Move(ctx, host.Name())).To(MatchError(ContainSubstring("it is not off")))

	Expect(host.PowerOff(ctx)).To(Succeed())
	Expect(rack.Move(ctx, host.Name())).To(Succeed())
	Expect(host.PowerOn(ctx)).To(Succeed())
	Expect(host.PeerAddress()).NotTo(Equal(former))
	state, err := host.AwaitEtcd(ctx, "etcd has ended", func(now harness.EtcdState) bool { return now.LastExit != nil })
	Expect(err).NotTo(HaveOccurred())
	Expect(state.LastExit.Words).To(ContainSubstring(former+":2380: bind:"), "etcd cannot listen at the old address")

	boot(ctx, host)
	Expect(get(ctx, host, "kept")).To(Equal("through the move"))
	Expect(b.host(ctx, "m2").PeerAddress()).NotTo(BeElementOf(former, host.PeerAddress()))
}
