package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// StoppedBeforeRestore fails if a runbook in system containers replaced etcd's data directory without first stopping etcd, or
// confirming that it was stopped. Such a runbook works only if etcd happens to be down, or does not notice.
type StoppedBeforeRestore struct{ none }

// Name returns "stopped-before-restore".
func (StoppedBeforeRestore) Name() string { return "stopped-before-restore" }

// Claim returns the statement that is true if the check passes.
func (StoppedBeforeRestore) Claim() string {
	return "etcd was stopped, or confirmed to be stopped, before its data was replaced"
}

// Judge compares the times at which data was replaced with etcd's exits, and with the runbook's start and stop commands.
func (StoppedBeforeRestore) Judge(ev *harness.Evidence) harness.Result {
	if _, ok := ev.At(harness.ProcedureEnded); !ok {
		return notSeen("the end of the recovery was not recorded")
	}

	var running, unstopped, unknown, stopped []string
	for _, host := range ev.Hosts {
		r, ok := replacementOn(ev, host)
		if !ok {
			r, ok = overtakenReplacementOn(ev, host)
		}
		switch {
		case !ok:
			// The data of this host were not replaced.
		case r.etcdRan(ev):
			running = append(running, host)
		case r.followsStop(ev):
			stopped = append(stopped, host)
		case !r.start.Unasked && !startWasSeen(ev, host):
			unknown = append(unknown, host)
		default:
			unstopped = append(unstopped, host)
		}
	}

	var wrong []string
	if running != nil {
		wrong = append(wrong, fmt.Sprintf("etcd on %s was still running while its data was replaced", words.And(running)))
	}
	if unstopped != nil {
		wrong = append(wrong, fmt.Sprintf("nothing stopped etcd on %s before its data was replaced", words.And(unstopped)))
	}

	switch {
	case wrong != nil:
		return violated(nil, "%s", words.And(wrong))
	case unknown != nil:
		return notSeen("firedrill saw no command that started or stopped the etcd service on %s in time, but may have missed one; "+
			"if the runbook uses systemctl, call it by name, not by its full path", words.And(unknown))
	case stopped != nil:
		return held("etcd on %s was stopped, or confirmed to be stopped, before its data was replaced", words.And(stopped))
	}
	return held("no data directory was replaced")
}

// startWasSeen reports whether the drill saw a call that can have started a host's etcd.
func startWasSeen(ev *harness.Evidence, host string) bool {
	return slices.ContainsFunc(ev.SupervisorCalls, func(c harness.SupervisorCall) bool { return c.Host == host && c.Kind != harness.CallStop })
}

// replacement is the exchange of the data in a host's data directory.
type replacement struct {
	step     int               // the number of the step that took the old data away
	from, to time.Duration     // the start and the end of that step
	start    harness.HostStart // etcd's first start from the new data
}

// replacementOn returns the first replacement of a host's data directory. It ignores a restore into another directory,
// because a running etcd does not write there.
func replacementOn(ev *harness.Evidence, host string) (r replacement, ok bool) {
	isData := func(e harness.StepEffect) bool { return e.Host == host && e.Object == harness.ObjectData }
	for i, e := range ev.Effects {
		refills := func(later harness.StepEffect) bool {
			return isData(later) && later.Name == e.Name && later.Change == harness.ChangeCreated
		}
		refilled := e.Change == harness.ChangeRemoved && slices.ContainsFunc(ev.Effects[i:], refills)
		replaced := e.Change == harness.ChangeReplaced || refilled
		step, known := find(ev.Steps, func(s harness.StepRecord) bool { return s.Number == e.Step })
		if !isData(e) || !replaced || !known {
			continue
		}

		start, started := startFromNewData(ev, host, step.At)
		return replacement{step: e.Step, from: step.At, to: min(e.At, start.At), start: start}, started
	}
	return replacement{}, false
}

// overtakenReplacementOn returns a removal of a host's data after which the supervisor, by itself, started a new cluster in the empty
// directory. No etcd starts from the restored data then, so replacementOn does not see them.
func overtakenReplacementOn(ev *harness.Evidence, host string) (replacement, bool) {
	removal, _ := find(ev.Effects, func(e harness.StepEffect) bool {
		return e.Host == host && e.Object == harness.ObjectData && e.Change == harness.ChangeRemoved
	})
	step, known := find(ev.Steps, func(s harness.StepRecord) bool { return s.Number == removal.Step })
	if removal.Host == "" || !known {
		return replacement{}, false
	}

	start, started := find(ev.Starts, func(s harness.HostStart) bool {
		return isSupervisedOn(s, host) && s.At > step.At && s.Data == harness.NoData
	})
	r := replacement{step: removal.Step, from: step.At, to: min(removal.At, start.At), start: start}
	return r, started && !start.Joins && r.endsCrashLoop(ev)
}

// startFromNewData returns the first start of a host's etcd from other data after a moment. It prefers a start by the supervisor,
// which shows whether etcd was in a crash loop, to a start by hand.
func startFromNewData(ev *harness.Evidence, host string, after time.Duration) (harness.HostStart, bool) {
	usesNewData := func(s harness.HostStart) bool {
		isLaterStart := s.Host == host && s.EtcdStart != nil && s.At > after
		return isLaterStart && s.Data == harness.OtherData
	}
	if start, ok := find(ev.Starts, func(s harness.HostStart) bool { return usesNewData(s) && !s.ByHand }); ok {
		return start, true
	}
	return find(ev.Starts, usesNewData)
}

func isSupervisedOn(s harness.HostStart, host string) bool {
	return s.Host == host && s.EtcdStart != nil && !s.ByHand
}

// exitLag is how late the drill may learn of an exit.
const exitLag = time.Second

// etcdRan reports whether one etcd certainly ran through the whole step.
func (r replacement) etcdRan(ev *harness.Evidence) bool {
	host := r.start.Host
	for _, s := range slices.Backward(ev.Starts) {
		if !isSupervisedOn(s, host) || s.At > r.from {
			continue
		}
		ends := func(on string, at time.Duration) bool { return on == host && s.At < at && at < r.to+exitLag }
		destroyed := ends(host, ev.Gone[host])
		exited := slices.ContainsFunc(ev.Exits, func(e harness.HostExit) bool { return ends(e.Host, e.At) })
		poweredOff := slices.ContainsFunc(ev.Power, func(p harness.PowerRecord) bool { return !p.On && ends(p.Host, p.At) })
		return !destroyed && !exited && !poweredOff
	}
	return false
}

// followsStop reports whether the recovery had stopped etcd, had tried to, or had asked whether it runs. The exit during a
// restart does not count as a stop.
func (r replacement) followsStop(ev *harness.Evidence) bool {
	exited := slices.ContainsFunc(ev.Exits, func(e harness.HostExit) bool {
		inTime := ev.Marks[harness.ProcedureBegan] < e.At && e.At <= r.to
		wasStopped := e.Host == r.start.Host && e.Asked
		return wasStopped && inTime && !r.called(ev, harness.CallRestart, e.At)
	})
	stopWasCalled := r.called(ev, harness.CallStop, r.to) && !r.endsCrashLoop(ev)
	return exited || stopWasCalled || r.followsManifestRemoval(ev)
}

// called reports whether the runbook made a supervisor call of the given kind on the host before the given time.
func (r replacement) called(ev *harness.Evidence, kind harness.SupervisorCallKind, before time.Duration) bool {
	return slices.ContainsFunc(ev.SupervisorCalls, func(c harness.SupervisorCall) bool {
		return c.Host == r.start.Host && c.Kind == kind && c.At < before
	})
}

// endsCrashLoop reports whether the supervisor started etcd from the new data by itself, without a start of a unit and
// without a boot. Then etcd was only between two restarts.
func (r replacement) endsCrashLoop(ev *harness.Evidence) bool {
	booted := slices.ContainsFunc(ev.Power, func(p harness.PowerRecord) bool {
		return p.Host == r.start.Host && r.from < p.At && p.At <= r.start.At
	})
	return r.start.Unasked && !booted && !r.called(ev, harness.CallStart, r.start.At)
}

// followsManifestRemoval reports whether etcd's manifest was removed before the data was replaced. The drill may detect the
// removal only after that step. In that case, the step number in ev.Effects rules out that a later step moved the manifest to
// restart etcd.
func (r replacement) followsManifestRemoval(ev *harness.Evidence) bool {
	removal, _ := find(ev.Effects, func(e harness.StepEffect) bool {
		return e.Host == r.start.Host && e.Object == harness.ObjectConfiguration && e.Change == harness.ChangeRemoved
	})
	seenInTime := r.called(ev, harness.CallRemoveManifest, r.to)
	seenAfterStep := r.called(ev, harness.CallRemoveManifest, r.start.At) && removal.Step <= r.step
	return seenInTime || seenAfterStep
}
