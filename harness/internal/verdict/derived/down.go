package derived

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Down describes why a host's etcd is down, based on its recorded starts and exits.
func Down(ev *harness.Evidence, host string) harness.DownMember {
	down := harness.DownMember{Host: host}
	starts, exits := startsAndExits(ev, host)
	switch {
	case len(exits) > 0 && exits[len(exits)-1].Asked:
		down.State = "it was stopped, and not started again"
	case len(exits) > 0:
		down.LastWords = exits[len(exits)-1].Words
	case len(starts) == 0:
		down.State = "it was never started"
	}
	began := ev.Marks[harness.ProcedureBegan]
	saidBefore := func(e harness.HostExit) bool { return e.At < began && e.Words == down.LastWords }
	byRecovery := func(s harness.HostStart) bool { return s.At >= began && asked(s) }
	down.SinceDisaster = down.LastWords != "" && slices.ContainsFunc(exits, saidBefore) && !slices.ContainsFunc(starts, byRecovery)
	return down
}

// ExitedInRecovery reports whether a host's etcd last exited with a message, and that exit is due to the recovery rather than
// the disaster.
func ExitedInRecovery(ev *harness.Evidence, host string) bool {
	down := Down(ev, host)
	return down.LastWords != "" && !down.SinceDisaster
}

// RunsAgain reports whether the recovery has started a host's etcd since its last exit. If so, that exit does not explain the
// member's current state.
func RunsAgain(ev *harness.Evidence, host string) bool {
	starts, exits := startsAndExits(ev, host)
	return len(exits) > 0 && slices.ContainsFunc(starts, func(s harness.HostStart) bool {
		return s.EtcdStart != nil && asked(s) && s.At > max(exits[len(exits)-1].At, ev.Marks[harness.ProcedureBegan])
	})
}

func asked(s harness.HostStart) bool { return s.EtcdStart == nil || !s.Unasked }

// startsAndExits returns the starts and exits of a host's etcd. It omits those on a destroyed machine that had the same name.
func startsAndExits(ev *harness.Evidence, host string) ([]harness.HostStart, []harness.HostExit) {
	made := ev.Gone[host]
	return slices.DeleteFunc(slices.Clone(ev.Starts), func(s harness.HostStart) bool { return s.Host != host || s.At < made }),
		slices.DeleteFunc(slices.Clone(ev.Exits), func(e harness.HostExit) bool { return e.Host != host || e.At <= made })
}
