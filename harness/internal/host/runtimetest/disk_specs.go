package runtimetest

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"syscall"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

func (b *bench) failingDisk(ctx SpecContext) {
	hosts := b.faultable(ctx, harness.Faultable{Disk: true}, 1)
	m1 := hosts[0]
	boot(ctx, m1)
	for with, says := range map[harness.DiskError]string{
		harness.NoSpace: "no space left on device", harness.ReadOnly: "read-only file system", harness.IOError: "input/output error",
	} {
		Eventually(ctx, func() error { return put(ctx, m1, "before", says) }).Should(Succeed())
		run(ctx, m1, "echo old >/var/lib/file")
		hosts.inject(ctx, fault.FailDisk{Who: harness.Everyone, With: with})
		Eventually(ctx, func() string {
			expectNoService(ctx, m1)
			return run(ctx, m1, "cat /var/log/etcd.log")
		}).Should(ContainSubstring(says))
		Expect(run(ctx, m1, "cat /var/lib/file; ! mkdir /var/lib/new 2>&1")).To(And(HavePrefix("old\n"), ContainSubstring(says)))
		Expect(errors.Is(m1.Upload(ctx, "/var/lib/new", 0o600, strings.NewReader("new")), syscall.ENOSPC)).To(Equal(with == harness.NoSpace), "an upload's error has its errno")
		Expect(run(ctx, m1, "rm /var/lib/file; echo $?") == "0\n").To(Equal(with == harness.NoSpace), "only a full disk lets files be removed")
		hosts.heal(ctx)
		awaitServing(ctx, m1)
		Eventually(ctx, func() (string, error) { return get(ctx, m1, "before") }).Should(Equal(says))
	}
}

func (b *bench) fullDisk(ctx SpecContext) {
	hosts := b.faultable(ctx, harness.Faultable{Disk: true}, 1)
	m1 := hosts[0]
	free := func() int64 {
		space, err := m1.(harness.Impairable).DiskSpace(ctx)
		Expect(err).NotTo(HaveOccurred())
		return space.Capacity - space.Used
	}
	refuses := func(script string) {
		Expect(run(ctx, m1, "{ "+script+"; } 2>&1; true")).To(ContainSubstring("no space left on device"), script)
	}
	run(ctx, m1, "cd /var/lib; touch a b; firedrill-damage truncate a 8192; firedrill-damage truncate b 8192")
	hosts.inject(ctx, fault.FillDisk{Who: harness.Everyone})
	Expect(free()).To(BeZero())
	refuses("mkdir /var/lib/new")
	Expect(harness.Reboot{}.Do(ctx, nil, m1, "")).Error().NotTo(HaveOccurred())
	refuses("touch /var/lib/new")

	run(ctx, m1, "cd /var/lib; rm a; echo fits >new")
	Expect(free()).To(BeEquivalentTo(4096))
	refuses("firedrill-damage truncate /var/lib/new 12288")
	refuses("cat /var/lib/b >>/var/lib/new")
	run(ctx, m1, "cd /var/lib; : >b; mkdir more; rm -r audit-logs")
	boot(ctx, m1)

	hosts.inject(ctx, fault.FillDisk{Who: harness.Everyone})
	Eventually(ctx, func() string {
		expectNoService(ctx, m1)
		return run(ctx, m1, "cat /var/log/etcd.log")
	}).Should(ContainSubstring("no space left on device"))
	hosts.heal(ctx)
	awaitServing(ctx, m1)
}

func (b *bench) slowDisk(ctx SpecContext) {
	hosts := b.faultable(ctx, harness.Faultable{Disk: true}, 1)
	boot(ctx, hosts[0])
	const slow = 3 * silence
	write := func() time.Duration {
		began := time.Now()
		awaitServing(ctx, hosts[0])
		return time.Since(began)
	}
	for _, f := range []harness.Fault{fault.SlowWrites{Who: harness.Everyone, By: slow}, fault.SlowSync{Who: harness.Everyone, By: slow}} {
		hosts.inject(ctx, f)
		began := time.Now()
		_ = put(ctx, hosts[0], "slow", "write") // it may time out
		Expect(time.Since(began)).To(BeNumerically(">=", slow), "%s", f)
		hosts.heal(ctx)
		Eventually(ctx, write).Should(BeNumerically("<", slow), "no write is this fast while %s lasts", f)
	}
}

func (b *bench) powerCut(ctx SpecContext) {
	hosts := b.faultable(ctx, harness.Faultable{Disk: true}, 2)
	boot(ctx, hosts...)
	for _, who := range []harness.Selector{harness.Hosts("m1"), harness.Everyone} {
		cut, err := hosts.Select(ctx, who)
		Expect(err).NotTo(HaveOccurred())
		for _, h := range cut {
			Expect(run(ctx, h, "cd /var/lib; echo synced >file; sync; echo lost >>file; cat file")).To(Equal("synced\nlost\n"))
		}
		Eventually(ctx, func() error { return put(ctx, hosts[0], "acknowledged", who.String()) }).Should(Succeed())
		hosts.inject(ctx, fault.CutPower{Who: who})
		for _, h := range cut {
			Expect(h.PowerOn(ctx)).To(Succeed())
			Expect(run(ctx, h, "cat /var/lib/file")).To(Equal("synced\n\x00\x00\x00\x00\x00"))
		}
		Eventually(ctx, func() (string, error) { return get(ctx, hosts[0], "acknowledged") }).Should(Equal(who.String()))
	}
	for script, cycle := range map[string]harness.Action{"echo new >next; mv next file": harness.Interrupted{Power: true}, "echo new >file": harness.Reboot{}} {
		run(ctx, hosts[0], "cd /var/lib; "+script)
		Expect(cycle.Do(ctx, nil, hosts[0], "")).Error().NotTo(HaveOccurred())
		Expect(run(ctx, hosts[0], "cat /var/lib/file")).To(Equal("new\n"), script)
	}
}

// damagedLog checks that etcd's log shows the effect of each kind of WAL damage. The damage cannot be healed, so the data
// directory is removed after each case.
func (b *bench) damagedLog(ctx SpecContext) {
	hosts := b.faultable(ctx, harness.Faultable{}, 1)
	m1, who := hosts[0], harness.Everyone
	for _, c := range []struct {
		fault harness.Fault
		says  string
	}{
		{fault.FlipBitInWAL{Who: who}, "walpb: crc mismatch"},
		{fault.TruncateWAL{Who: who}, "repairing"},
		{fault.RemoveWALSegment{Who: who}, `(?s)("starting local member".*){4}`}, // three starts with an empty data directory, and one caused by this fault
	} {
		boot(ctx, m1)
		hosts.inject(ctx, c.fault)
		Eventually(ctx, func() string { return run(ctx, m1, "cat /var/log/etcd.log") }).Should(MatchRegexp(c.says))
		run(ctx, m1, "rm "+harness.ManifestPath)
		await(ctx, m1, "etcd has stopped", func(s harness.EtcdState) bool { return s.PID == 0 })
		run(ctx, m1, "rm -r "+harness.DataDir)
	}
}

func (b *bench) flippedSnapshot(ctx SpecContext) {
	hosts := b.faultable(ctx, harness.Faultable{}, 1)
	m1 := hosts[0]
	flip := fault.FlipBitInSnapshot{Who: harness.Everyone}
	const snapshots = harness.DataDir + "/member/snap/*.snap"
	_, err := flip.Inject(ctx, hosts)
	Expect(err).To(MatchError(fs.ErrNotExist))
	Expect(order(ctx, m1, append(flags(m1, m1), "snapshot-count=20"))).To(Succeed())
	Eventually(ctx, func() string {
		awaitServing(ctx, m1)
		return run(ctx, m1, "cat "+snapshots+" || true")
	}).ShouldNot(BeEmpty())
	want := []byte(run(ctx, m1, "cat "+snapshots))
	want[20] ^= 1
	hosts.inject(ctx, flip)
	Expect(run(ctx, m1, "cat "+snapshots)).To(HavePrefix(string(want)))
}

func (b *bench) flippedDatabase(ctx SpecContext) {
	hosts := b.faultable(ctx, harness.Faultable{}, 2)
	boot(ctx, hosts...)
	hashes := func() (all []string) {
		for _, h := range hosts {
			Eventually(ctx, func() (string, error) { return get(ctx, h, "serving") }).ShouldNot(BeEmpty())
			all = append(all, run(ctx, h, "set -- $("+etcdctl(h)+"endpoint hashkv); echo $2"))
		}
		return slices.Compact(all)
	}
	Eventually(ctx, hashes).Should(HaveLen(1))
	hosts.inject(ctx, fault.FlipBitInDatabase{Who: harness.Hosts("m2")})
	Expect(hashes()).To(HaveLen(2))
}

func (b *bench) exceededQuota(ctx SpecContext) {
	hosts := b.faultable(ctx, harness.Faultable{}, 1)
	m1 := hosts[0]
	Expect(order(ctx, m1, append(flags(m1, m1), "quota-backend-bytes=2000000"))).To(Succeed())
	awaitServing(ctx, m1)
	hosts.inject(ctx, fault.ExceedQuota{Through: harness.Everyone})
	Eventually(ctx, func() error { return put(ctx, m1, "more", "") }).Should(MatchError(ContainSubstring("database space exceeded")))
	run(ctx, m1, fmt.Sprintf(`set -e; r=$(%[1]s get none -w json); r=${r#*'"revision":'}
%[1]s compact --physical ${r%%%%,*}; %[1]s defrag; %[1]s alarm disarm`, etcdctl(m1)))
	awaitServing(ctx, m1)
}
