package runtimetest

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// networked returns a cluster of three whose network can fail.
func (b *bench) networked(ctx context.Context) faultTargets {
	hosts := b.faultable(ctx, harness.Faultable{Network: true}, 3)
	boot(ctx, hosts...)
	return hosts
}

// ping returns a command that sends a request to a host's peer port. The request needs no quorum.
func ping(to harness.Host) string {
	return fmt.Sprintf("wget -qO- http://%s:%d/version", to.PeerAddress(), harness.PeerPort)
}

// expectCut asserts that a request between two hosts hangs, with neither a response nor an error.
func expectCut(ctx context.Context, from, to harness.Host) {
	GinkgoHelper()
	ctx, cancel := context.WithTimeout(ctx, silence)
	defer cancel()
	_, err := from.Run(ctx, ping(to))
	Expect(err).To(MatchError(context.DeadlineExceeded), "%s must not reach %s", from.Name(), to.Name())
}

func (b *bench) partitions(ctx SpecContext) {
	hosts := b.networked(ctx)
	m1 := hosts[0]
	m2 := hosts[1]
	m3 := hosts[2]
	for _, side := range []harness.Selector{harness.Hosts("m3"), harness.Hosts("m1", "m2")} {
		hosts.inject(ctx, fault.Partition{Who: side})
		expectCut(ctx, m1, m3)
		expectCut(ctx, m3, m2)
		expectNoService(ctx, m3)
		run(ctx, m3, ping(m3))
		awaitServing(ctx, m1)
		hosts.heal(ctx)
		awaitServing(ctx, m3)
	}

	hosts.inject(ctx, fault.Partition{Who: harness.Everyone, Apart: true})
	for _, h := range hosts {
		expectNoService(ctx, h)
	}
	hosts.heal(ctx)
	awaitServing(ctx, m2)

	hosts.inject(ctx, fault.CutClients{Who: harness.Hosts("m2")})
	expectNoService(ctx, m2)
	run(ctx, m1, ping(m2))
	awaitServing(ctx, m1)
	hosts.heal(ctx)
	awaitServing(ctx, m2)
}

// oneDirection tests one-way partitions with a health request from another host. etcd's metrics count the request only if it
// arrived, which shows whether the request or the response was blocked.
func (b *bench) oneDirection(ctx SpecContext) {
	hosts := b.faultable(ctx, harness.Faultable{Network: true}, 2)
	m1, m2 := hosts[0], hosts[1]
	boot(ctx, m2)
	url := fmt.Sprintf("wget -qO- http://%s:%d", m2.PeerAddress(), harness.ClientPort)
	checks := func() string {
		ask, cancel := context.WithTimeout(ctx, silence)
		defer cancel()
		_, err := m1.Run(ask, url+"/health")
		Expect(err).To(MatchError(context.DeadlineExceeded))
		return run(ctx, m2, url+"/metrics")
	}
	const none = "\netcd_server_health_success 0\n"

	hosts.inject(ctx, fault.Partition{Who: harness.Hosts("m2"), Direction: harness.Inbound})
	Expect(checks()).To(ContainSubstring(none))
	Expect(m2.PowerOff(ctx)).To(Succeed()) // discards the request that is still pending
	hosts.heal(ctx)
	Expect(m2.PowerOn(ctx)).To(Succeed())
	awaitServing(ctx, m2)

	hosts.inject(ctx, fault.Partition{Who: harness.Hosts("m2"), Direction: harness.Outbound})
	Eventually(ctx, checks).ShouldNot(ContainSubstring(none))
	hosts.heal(ctx)
	run(ctx, m1, ping(m2))
}

func (b *bench) poorLinks(ctx SpecContext) {
	hosts := b.faultable(ctx, harness.Faultable{Network: true}, 2)
	boot(ctx, hosts[1])
	const slow = 400 * time.Millisecond
	who := harness.Hosts("m1")
	roundTrip := func() time.Duration { return timed(ctx, hosts[0], ping(hosts[1])) }
	healed := func() {
		hosts.heal(ctx)
		Eventually(ctx, roundTrip).MustPassRepeatedly(10).Should(BeNumerically("<", slow))
	}

	hosts.inject(ctx, fault.DelayLinks{Who: who, By: slow / 2})
	Expect(roundTrip()).To(BeNumerically(">=", slow))
	healed()
	for _, f := range []harness.Fault{fault.LosePackets{Who: who, Percent: 15}, fault.FlapLinks{Who: who, Every: 2 * slow}} {
		hosts.inject(ctx, f)
		for range 2 {
			Eventually(ctx, roundTrip).Should(BeNumerically(">=", slow))
			Eventually(ctx, roundTrip).Should(BeNumerically("<", slow))
		}
		healed()
	}
}

func (b *bench) lastingPartition(ctx SpecContext) {
	parts := harness.Faultable{Network: true}
	hosts := b.faultable(ctx, parts, 1)
	m1 := hosts[0]
	boot(ctx, m1)
	hosts.inject(ctx, fault.Partition{Who: harness.Everyone})
	Expect(m1.PowerOff(ctx)).To(Succeed())
	Expect(m1.PowerOn(ctx)).To(Succeed())
	awaitServing(ctx, m1)
	later := provision(ctx, b.rack, harness.HostSpec{Name: "m2", Faultable: parts})
	expectCut(ctx, later, m1)

	Expect(m1.Destroy(ctx)).To(Succeed())
	m1 = b.faultable(ctx, parts, 1)[0]
	boot(ctx, m1)
	run(ctx, later, ping(m1))
}
