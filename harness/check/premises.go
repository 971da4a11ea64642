package check

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// QuorumWasLost is the precondition of every recovery from a lost majority.
type QuorumWasLost struct{ none }

// Name returns "quorum-was-lost".
func (QuorumWasLost) Name() string { return "quorum-was-lost" }

// Claim returns the statement that is true if the check passes.
func (QuorumWasLost) Claim() string {
	return "after the fault, no member had a leader, and requests from a new client failed"
}

// Judge looks for the moment at which the loss of quorum was seen.
func (QuorumWasLost) Judge(ev *harness.Evidence) harness.Result {
	lost, ok := ev.At(harness.QuorumLost)
	struck, begun := ev.At(harness.Struck)
	if !ok || !begun || lost < struck {
		return notSeen("no loss of quorum was observed before the procedure began")
	}
	if began, ok := ev.At(harness.ProcedureBegan); ok && began < lost {
		return notSeen("the loss of quorum was not observed until %.2f s, and the procedure began at %.2f s", lost.Seconds(), began.Seconds())
	}
	if hosts := rejoinedByThemselves(ev); len(hosts) > 0 {
		return notSeen("quorum returned without a recovery: with initial-cluster-state=existing, the empty etcd on %s rejoined "+
			"the survivor when it booted. Choose another replacement than booted", strings.Join(hosts, " and "))
	}
	return held("the loss of quorum was observed %.2f s after the fault", (lost - struck).Seconds())
}

// rejoinedByThemselves returns the booted replacements that serve under their old IDs, unless the recovery has started an etcd
// or stopped a survivor. A member that joins takes its ID from any peer, even from one without quorum
// (bootstrapExistingClusterNoWAL in server/etcdserver/bootstrap.go).
func rejoinedByThemselves(ev *harness.Evidence) (hosts []string) {
	isByRecovery := func(s harness.HostStart) bool {
		return s.At >= ev.Marks[harness.ProcedureBegan] && (s.EtcdStart == nil || !s.Unasked || s.Forced || s.Data == harness.OtherData)
	}
	if ev.Replacement == nil || ev.Replacement.Kind != harness.ReplacementBooted || slices.ContainsFunc(ev.Starts, isByRecovery) {
		return nil
	}
	for _, before := range ev.Before {
		if after, _ := viewOf(ev.After, before.Host); !after.Serves && !slices.Contains(ev.Replacement.Hosts, before.Host) {
			return nil
		}
	}

	for _, host := range ev.Replacement.Hosts {
		hasJoined := slices.ContainsFunc(ev.Starts, func(s harness.HostStart) bool {
			return s.Host == host && s.At > ev.Marks[harness.Struck] && s.EtcdStart != nil && s.Joins
		})
		before, _ := viewOf(ev.Before, host)
		after, _ := viewOf(ev.After, host)
		if hasJoined && after.Serves && after.MemberID == before.MemberID {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// MachineKeptUp is a precondition of drills that were aborted because this machine was too busy.
type MachineKeptUp struct{ none }

// Name returns "machine-kept-up".
func (MachineKeptUp) Name() string { return "machine-kept-up" }

// Claim returns the statement that is true if the check passes.
func (MachineKeptUp) Claim() string {
	return "this machine was fast enough to finish the drill"
}

// Judge reads why the drill was aborted.
func (MachineKeptUp) Judge(ev *harness.Evidence) harness.Result {
	switch {
	case ev.Machine.GaveUp != "":
		return notSeen("the drill was aborted: %s", ev.Machine.GaveUp)
	case ev.Machine.CPUs == 0:
		return notSeen("this machine's load was not monitored")
	default:
		return held("the drill ran to completion")
	}
}

// EtcdWasObserved is a precondition of drills in system containers and of manual recoveries, which can start etcd without the
// agent, or by a script that the agent cannot follow. The checks of data need to know with which data each etcd started.
type EtcdWasObserved struct{ none }

// Name returns "etcd-was-observed".
func (EtcdWasObserved) Name() string { return "etcd-was-observed" }

// Claim returns the statement that is true if the check passes.
func (EtcdWasObserved) Claim() string { return "firedrill observed every start of etcd" }

// Judge looks for etcd processes whose start the agents missed.
func (EtcdWasObserved) Judge(ev *harness.Evidence) harness.Result {
	switch {
	case len(ev.Unobserved) > 0:
		return notSeen("%s", ev.Unobserved[0])
	case len(ev.Starts) == 0:
		return notSeen("no start of etcd was observed")
	}
	return held("etcd was started %d times", len(ev.Starts))
}

// minSamples is the minimum number of observations on which a check bases a verdict.
const minSamples = 10

// WritesWereAcknowledged is the precondition of every check of the data: the clients wrote enough before the fault.
type WritesWereAcknowledged struct{ none }

// Name returns "writes-were-acknowledged".
func (WritesWereAcknowledged) Name() string { return "writes-were-acknowledged" }

// Claim returns the statement that is true if the check passes.
func (WritesWereAcknowledged) Claim() string {
	return fmt.Sprintf("before the fault, every test client that writes, including the probe, had at least %d writes acknowledged", minSamples)
}

// Judge counts the acknowledged writes of each client.
func (WritesWereAcknowledged) Judge(ev *harness.Evidence) harness.Result {
	struck, ok := ev.At(harness.Struck)
	if !ok {
		return notSeen("no fault was injected")
	}

	writers := map[string]int{}
	probes := 0
	total := 0
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return notSeen("the operation log cannot be read: %v", err)
		}
		if !isAckedChange(&o) || o.Return >= struck {
			continue
		}
		switch o.Kind {
		case harness.WriteOp:
			writers[o.Client]++
			total++
		case harness.ProbeOp:
			probes++
		}
	}

	if len(writers) < ev.Writers {
		return notSeen("%d of %d writers had a write acknowledged before the fault", len(writers), ev.Writers)
	}
	if name, n := slowestClient(writers); n < minSamples && len(writers) > 0 {
		return notSeen("%s had %d writes acknowledged before the fault, but %d are required", name, n, minSamples)
	}
	if len(writers) == 0 || probes < minSamples {
		return notSeen("%d writers had writes acknowledged before the fault, and %d probe writes succeeded", len(writers), probes)
	}
	return held("%d writes by %d writers and %d probe writes were acknowledged before the fault", total, len(writers), probes)
}

// slowestClient returns the client with the smallest count. In a tie, it returns the first by name.
func slowestClient(clients map[string]int) (name string, n int) {
	for i, client := range slices.Sorted(maps.Keys(clients)) {
		if i == 0 || clients[client] < n {
			name = client
			n = clients[client]
		}
	}
	return name, n
}

// seenOnEach evaluates a precondition for each selected host. missing returns why the precondition does not hold for a host, or
// "". It gets the times of the fault and of the procedure's start.
func seenOnEach(ev *harness.Evidence, who harness.Selector, missing func(host string, struck, began time.Duration) string) harness.Result {
	struck, ok := ev.At(harness.Struck)
	if !ok {
		return notSeen("no fault was injected")
	}
	hosts, err := who.Select(ev.BornHosts, "")
	if err != nil {
		return notSeen("cannot determine which hosts were affected: %v", err)
	}
	if len(hosts) == 0 {
		return notSeen("the precondition selects no host")
	}

	began, ok := ev.At(harness.ProcedureBegan)
	if !ok {
		began = math.MaxInt64
	}
	for _, host := range hosts {
		if why := missing(host, struck, began); why != "" {
			return notSeen("%s", why)
		}
	}
	return held("observed on %s", strings.Join(hosts, ", "))
}

// EtcdDied is the precondition of a crash: on each of the hosts etcd exited by itself.
type EtcdDied struct {
	none
	Who harness.Selector // among the hosts that the cluster was created on
}

// Name returns "etcd-died".
func (EtcdDied) Name() string { return "etcd-died" }

// Claim returns the statement that is true if the check passes.
func (c EtcdDied) Claim() string { return "etcd exited by itself on " + c.Who.String() }

// Judge looks for the exits.
func (c EtcdDied) Judge(ev *harness.Evidence) harness.Result {
	return seenOnEach(ev, c.Who, func(host string, struck, _ time.Duration) string {
		if countExits(ev, host, struck, math.MaxInt64) == 0 {
			return "etcd on " + host + " was not observed exiting after the fault"
		}
		return ""
	})
}

// countExits counts how often a host's etcd exited by itself between two offsets.
func countExits(ev *harness.Evidence, host string, from, to time.Duration) (n int) {
	for _, e := range ev.Exits {
		inPeriod := e.At >= from && e.At <= to
		if e.Host == host && inPeriod && !e.Asked {
			n++
		}
	}
	return n
}

// FailedStarts is how often etcd must have exited by itself to count as unable to start. A single exit may be due to a port
// that was still in use.
const FailedStarts = 2

// FailedToStart is the precondition of an installation that went wrong: on each of the hosts etcd ended repeatedly between the
// fault and the procedure.
type FailedToStart struct {
	none
	Who harness.Selector // among the hosts that the cluster is created on
}

// Name returns "failed-to-start".
func (FailedToStart) Name() string { return "failed-to-start" }

// Claim returns the statement that is true if the check passes.
func (c FailedToStart) Claim() string {
	return "etcd was in a crash loop on " + c.Who.String() + " before the procedure began"
}

// Judge counts the exits in that time.
func (c FailedToStart) Judge(ev *harness.Evidence) harness.Result {
	began, ok := ev.At(harness.ProcedureBegan)
	if !ok {
		return notSeen("the procedure never started")
	}
	if first, ok := ev.At(harness.Booted); ok && first < began {
		return notSeen("every member was serving requests at %.2f s, before the procedure began", first.Seconds())
	}
	return seenOnEach(ev, c.Who, func(host string, struck, began time.Duration) string {
		if n := countExits(ev, host, struck, began); n < FailedStarts {
			return fmt.Sprintf("etcd on %s exited %d times between the fault and the procedure, but a crash loop requires %d exits", host, n, FailedStarts)
		}
		return ""
	})
}

// HostsWereOff is the precondition of a recovery that must do without some hosts, whose disks still exist. Each of them must have
// been powered off by the fault, and still be off when the procedure began.
type HostsWereOff struct {
	none
	Who harness.Selector // among the hosts that the cluster was created on
}

// Name returns "hosts-were-off".
func (HostsWereOff) Name() string { return "hosts-were-off" }

// Claim returns the statement that is true if the check passes.
func (c HostsWereOff) Claim() string {
	return "the power of " + c.Who.Words() + " was off when the procedure began, and no disk was lost"
}

// Judge reads each host's last power state before the procedure.
func (c HostsWereOff) Judge(ev *harness.Evidence) harness.Result {
	if _, ok := ev.At(harness.ProcedureBegan); !ok {
		return notSeen("the procedure never started")
	}
	return seenOnEach(ev, c.Who, func(host string, struck, began time.Duration) string {
		if at, gone := ev.Gone[host]; gone && at <= began {
			return host + " was destroyed, including its disk"
		}
		last := harness.PowerRecord{On: true}
		for _, p := range ev.Power {
			if p.Host == host && p.At <= began {
				last = p
			}
		}
		if last.On || last.At < struck {
			return host + " was not confirmed to be powered off from the fault until the procedure began"
		}
		return ""
	})
}

// HostsWereLost is the precondition of a recovery on new machines: each of the hosts was gone, machine and disk, before the
// procedure began.
type HostsWereLost struct {
	none
	Who harness.Selector // among the hosts that the cluster was created on
}

// Name returns "hosts-were-lost".
func (HostsWereLost) Name() string { return "hosts-were-lost" }

// Claim returns the statement that is true if the check passes.
func (c HostsWereLost) Claim() string {
	return "the machine and the disk of " + c.Who.Words() + " were lost"
}

// Judge looks for the moments at which the hosts were gone.
func (c HostsWereLost) Judge(ev *harness.Evidence) harness.Result {
	return seenOnEach(ev, c.Who, func(host string, struck, began time.Duration) string {
		if at, gone := ev.Gone[host]; !gone || at < struck || at > began {
			return host + " was not confirmed destroyed between the fault and the procedure"
		}
		return ""
	})
}

// SurvivorWasBehind is the precondition of a recovery from a member that missed writes which the others had acknowledged.
type SurvivorWasBehind struct {
	none
	Host string
}

// Name returns "survivor-was-behind".
func (SurvivorWasBehind) Name() string { return "survivor-was-behind" }

// Claim returns the statement that is true if the check passes.
func (c SurvivorWasBehind) Claim() string {
	return fmt.Sprintf("when quorum was lost, %s lacked at least %d acknowledged writes", c.Host, Behind)
}

// Behind is how many acknowledged writes a survivor must lack to count as behind. Every healthy member lacks a few at any
// moment, because it learns of a commit with the next message.
const Behind = 25

// Judge counts the writes that were acknowledged before the survivor was read, beyond the revision that it had.
func (c SurvivorWasBehind) Judge(ev *harness.Evidence) harness.Result {
	had, read := survivorRevision(ev, c.Host)
	if had == 0 {
		return notSeen("the data of %s was not read after quorum was lost and before its etcd stopped", c.Host)
	}

	lacks := 0
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return notSeen("the operation log cannot be read: %v", err)
		}
		isAckedUnleasedChange := isAckedChange(&o) && o.Kind != harness.LeaseOp
		if isAckedUnleasedChange && o.Return <= read && o.Revision > had {
			lacks++
		}
	}

	if lacks < Behind {
		return notSeen("%s was at revision %d and lacked only %d acknowledged writes, but the scenario requires %d", c.Host, had, lacks, Behind)
	}
	return held("%s was at revision %d and lacked %d acknowledged writes", c.Host, had, lacks)
}
