package lack

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/derived"
)

// Earlier describes which results of a recovery were already decided before it ran into its first fatal missing dependency. The
// missing dependency cannot excuse those results.
type Earlier struct {
	// Service is true if a member could not serve, whatever the missing command would have done.
	Service bool
	// Data is true if the recovery had already determined which data the cluster has.
	Data bool
}

// Before returns the results that were decided before a runbook's first fatal missing dependency.
func Before(ev *harness.Evidence) (earlier Earlier) {
	lacked := firstFatal(ev)
	if restoreFailedBefore(ev, lacked) {
		return Earlier{Service: true, Data: true}
	}

	for _, view := range ev.After {
		start, ok := lastStartByRecovery(ev, view.Host)
		if !ok || start.At >= lacked {
			continue // the missing command may have prepared the start
		}
		if view.Serves {
			earlier.Data = earlier.Data || start.BeginsAnew()
		}
	}
	earlier.Service = len(BrokenBefore(ev, lacked)) > 0
	return earlier
}

// BrokenBefore returns the hosts on which the recovery had changed and started etcd before moment, and on which etcd has kept
// exiting since.
func BrokenBefore(ev *harness.Evidence, moment time.Duration) (hosts []string) {
	for _, view := range ev.After {
		start, ok := lastStartByRecovery(ev, view.Host)
		if !ok || start.At >= moment || view.Serves {
			continue
		}
		if exitsAfterChange(ev, start) && !expectsFailure(ev, start.At, moment) {
			hosts = append(hosts, view.Host)
		}
	}
	return hosts
}

// firstFatal returns the earliest time at which the runbook may have run into a fatal missing dependency.
func firstFatal(ev *harness.Evidence) time.Duration {
	first := time.Duration(math.MaxInt64)
	for _, l := range ev.Runbook.FatalLacks() {
		first = min(first, timeOf(ev, l))
	}
	return first
}

// timeOf returns the earliest time at which the runbook may have run into a missing dependency. Within a step, the dependency
// may be noticed only from the output. So the step's start is used, unless the step did no more work after the affected
// command.
func timeOf(ev *harness.Evidence, l harness.Lack) time.Duration {
	if l.Kind == harness.LacksVariable { // an unset variable has no timestamp, but it ended the runbook
		return ev.Marks[harness.ProcedureEnded]
	}
	step := slices.IndexFunc(ev.Steps, func(s harness.StepRecord) bool { return s.Number == l.Step && s.Host == l.Host })
	if step < 0 {
		return l.At
	}

	calls := callsOf(ev, ev.Steps[step])
	missed := slices.IndexFunc(calls, func(c harness.StepCall) bool { return IsNamedIn(harness.Sighting{Missing: l}, c.Text) })
	works := func(c harness.StepCall) bool { return c.Action != harness.ActionIdle && c.Action != harness.ActionExit }
	if missed < 0 || slices.ContainsFunc(calls[missed+1:], works) {
		return min(l.At, ev.Steps[step].At)
	}
	return l.At
}

func callsOf(ev *harness.Evidence, step harness.StepRecord) (calls []harness.StepCall) {
	for _, c := range ev.Calls {
		if c.Step == step.Number && c.Host == step.Host {
			calls = append(calls, c)
		}
	}
	return calls
}

// restoreFailedBefore reports whether the last restore on some host had failed before moment, and the runbook does not handle
// that failure.
func restoreFailedBefore(ev *harness.Evidence, moment time.Duration) bool {
	restores := func(c harness.StepCall) bool { return c.Subcommand == "snapshot restore" }
	restoredLater := map[string]bool{}
	for _, step := range slices.Backward(ev.Steps) {
		if restoredLater[step.Host] || !slices.ContainsFunc(callsOf(ev, step), restores) {
			continue
		}
		restoredLater[step.Host] = true

		refused := step.Outcome == harness.StepFailed && strings.Contains(step.Output.Stdout+step.Output.Stderr, "Error: ")
		mayBeHandled := step.Tolerated || derived.HandlesFailure(ev, step) // the next line may read PIPESTATUS
		if refused && step.At+step.Took < moment && !mayBeHandled {
			return true
		}
	}
	return false
}

// lastStartByRecovery returns the last start of a host's etcd that the recovery asked for.
func lastStartByRecovery(ev *harness.Evidence, host string) (_ harness.HostStart, ok bool) {
	for _, s := range slices.Backward(ev.Starts) {
		if s.Host == host && s.EtcdStart != nil && !s.Unasked {
			return s, s.At >= ev.Marks[harness.ProcedureBegan]
		}
	}
	return harness.HostStart{}, false
}

// exitsAfterChange reports whether the recovery changed etcd's files before a start, and etcd has been crashing since. Without
// such a change, the crash is due to the disaster, and the start was only a first attempt.
func exitsAfterChange(ev *harness.Evidence, start harness.HostStart) bool {
	changedBefore := func(e harness.StepEffect) bool {
		return e.Host == start.Host && slices.ContainsFunc(ev.Steps, func(s harness.StepRecord) bool { return s.Number == e.Step && s.At < start.At })
	}
	exits := func(m harness.DownMember) bool { return m.Host == start.Host && m.LastWords != "" && !m.SinceDisaster }
	return slices.ContainsFunc(ev.Down, exits) && slices.ContainsFunc(ev.Effects, changedBefore)
}

// expectsFailure reports whether the runbook handles the failure of a change that it made between two moments. The missing
// command may be part of that handling.
func expectsFailure(ev *harness.Evidence, from, to time.Duration) bool {
	return slices.ContainsFunc(ev.Steps, func(s harness.StepRecord) bool {
		isChange := s.By != "" && !s.Looks
		inPeriod := s.At+s.Took >= from && s.At < to
		return isChange && inPeriod && derived.HandlesFailure(ev, s)
	})
}
