package runtimetest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// faultSpecs checks that each fault takes effect, and that persistent faults end when they are healed. The check for leftovers
// runs after every spec.
func (b *bench) faultSpecs() {
	for _, spec := range []struct {
		text string
		body func(SpecContext)
	}{
		{"of the network cut the links that they name, until they are healed", b.partitions},
		{"of the network cut one direction", b.oneDirection},
		{"of the network delay, lose and flap", b.poorLinks},
		{"of the network outlast a reboot, and end with their host", b.lastingPartition},
		{"of the disk refuse changes, until they are healed", b.failingDisk},
		{"of the disk fill it, until files are deleted", b.fullDisk},
		{"of the disk slow it down", b.slowDisk},
		{"of the power lose what was not synced, and nothing else", b.powerCut},
		{"of the address move a host with its disk, and leave the old address dead", b.movedHost},
		{"are refused by a host that was not built for them", b.refusedFaults},
		{"of the write-ahead log are found by etcd", b.damagedLog},
		{"of a snapshot flip one bit", b.flippedSnapshot},
		{"of the database leave a member that serves with another hash", b.flippedDatabase},
		{"of the quota stop writes until space is freed", b.exceededQuota},
	} {
		It(spec.text, spec.body, SpecTimeout(4*b.opt.Within))
	}
}

func (b *bench) refusedFaults(ctx SpecContext) {
	hosts := b.faultable(ctx, harness.Faultable{}, 1)
	who := harness.Everyone
	for _, f := range []harness.Fault{fault.Partition{Who: who}, fault.FailDisk{Who: who}, fault.CutPower{Who: who}} {
		_, err := f.Inject(ctx, hosts)
		Expect(err).To(MatchError(ContainSubstring("not built for this fault")), f.String())
		run(ctx, hosts[0], "true") // it still has power
	}
}

// faultable provisions count hosts that support the given faults, or skips the spec if this machine cannot inject them.
func (b *bench) faultable(ctx context.Context, parts harness.Faultable, count int) (hosts faultTargets) {
	if err := b.opt.Supports(parts); err != nil {
		Skip(err.Error())
	}
	for _, name := range harness.HostNames(1, count) {
		hosts = append(hosts, provision(ctx, b.rack, harness.HostSpec{Name: name, Faultable: parts}))
	}
	return hosts
}

// faultTargets adapts the hosts m1, m2, … to the interface through which faults are injected.
type faultTargets []harness.Host

func (s faultTargets) Select(_ context.Context, who harness.Selector) ([]harness.Host, error) {
	names, err := who.Select(harness.HostNames(1, len(s)), "")
	return slices.DeleteFunc(slices.Clone(s), func(h harness.Host) bool { return !slices.Contains(names, h.Name()) }), err
}

func (s faultTargets) Render(text, on string) (string, error) {
	desk := harness.Desk{Clients: map[string]string{}}
	for _, h := range s {
		desk.Clients[h.Name()] = fmt.Sprintf("http://%s:%d", h.PeerAddress(), harness.ClientPort)
	}
	return desk.Render(text, on)
}

func (faultTargets) AwaitBackup(context.Context) error          { return errors.ErrUnsupported }
func (faultTargets) Move(context.Context, []harness.Host) error { return errors.ErrUnsupported }
func (faultTargets) ExpireCertificates(context.Context, harness.Host) error {
	return errors.ErrUnsupported
}
func (faultTargets) FillQuota(context.Context, harness.Host, string) error {
	return errors.ErrUnsupported
}
func (faultTargets) ReducesQuota() bool           { return false }
func (faultTargets) SetDeletion(harness.Deletion) {}
func (faultTargets) AddWitness()                  {}

func (s faultTargets) inject(ctx context.Context, f harness.Fault) {
	GinkgoHelper()
	By(f.String())
	Expect(f.Inject(ctx, s)).NotTo(BeEmpty())
}

func (s faultTargets) heal(ctx context.Context) {
	GinkgoHelper()
	for _, h := range s {
		Expect(h.(harness.Impairable).Heal(ctx)).To(Succeed())
		Expect(h.(harness.Impairable).Impairments()).To(BeEmpty())
	}
}

// timed runs a script that must succeed, and returns its duration.
func timed(ctx context.Context, h harness.Host, script string) time.Duration {
	GinkgoHelper()
	began := time.Now()
	run(ctx, h, script)
	return time.Since(began)
}

func etcdctl(h harness.Host) string {
	return fmt.Sprintf("etcdctl --endpoints=http://%s:%d ", h.PeerAddress(), harness.ClientPort)
}
