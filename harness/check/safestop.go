package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// leftDown is the outcome of DataStillThere if the data is intact, but a cluster that served before the recovery serves no
// more.
const leftDown = "left-down"

// stoppedAtComplication reports whether a recovery met a complication, and stopped by itself.
func stoppedAtComplication(ev *harness.Evidence) bool {
	return ev.Complication != nil && !ev.Procedure.Completed && !ev.Procedure.TimedOut
}

// withSafeStop checks the state in which an aborted recovery left the cluster. It returns the result data if that state is
// safe, and otherwise a result that describes the state.
func (c DataStillThere) withSafeStop(ev *harness.Evidence, data harness.Result) harness.Result {
	var serving []string
	for _, v := range ev.After {
		if v.Serves {
			serving = append(serving, v.Host)
		}
	}

	var state harness.Result
	if len(serving) == 0 {
		state = notLeftDown(ev)
	} else {
		state = c.servesPromisedData(ev, serving)
	}
	if state.Verdict == harness.Held {
		return data
	}
	return state
}

// notLeftDown checks whether an aborted recovery is the reason why no member serves requests.
func notLeftDown(ev *harness.Evidence) harness.Result {
	began := ev.Marks[harness.ProcedureBegan]
	stoppedEtcd := slices.ContainsFunc(ev.Exits, func(e harness.HostExit) bool {
		wasStopped := e.Asked || e.Signal != "" // by its supervisor, or by a command such as pkill
		return wasStopped && e.At >= began
	})
	diskMayExplain := ev.Complication.Name == harness.HostDiskFull && !stoppedEtcd // etcd exits at its next write there
	if diskMayExplain {
		return held("the recovery did not take the cluster down")
	}
	if !ev.Complication.Served {
		lost, err := probesLostService(ev)
		if err != nil {
			return notSeen("the operation log cannot be read: %v", err)
		}
		if !lost {
			return wasDownAlready(ev, began)
		}
	}

	if members := (EveryMemberServes{}).Judge(ev); members.Verdict != harness.Violated {
		return notSeen("cannot determine whether the cluster still serves requests: %s", members.Detail)
	}
	return withOutcome(leftDown, violated(nil, "the cluster was available when the recovery began, but has been down since the recovery stopped"))
}

// probesLostService reports whether a probe was acknowledged between the complication and the recovery, and none after the
// recovery. Probes keep their connections, so they may be served all the time while a new client is not.
func probesLostService(ev *harness.Evidence) (bool, error) {
	var before, after bool
	for o, err := range ev.Ledger.Operations() {
		if err != nil {
			return false, err
		}
		if o.Kind != harness.ProbeOp || o.Outcome != harness.Acked {
			continue
		}
		before = before || (o.Call >= ev.Complication.At && o.Call < ev.Marks[harness.ProcedureBegan])
		after = after || o.Call >= ev.Marks[harness.ProcedureEnded]
	}
	return ev.Complication.At > 0 && before && !after, nil
}

// wasDownAlready evaluates an aborted recovery of a cluster that appeared to be down before the recovery began. On an
// overloaded machine, the cluster may only have been slow, so the result is inconclusive if the recovery changed anything.
func wasDownAlready(ev *harness.Evidence, began time.Duration) harness.Result {
	_, quorumLost := ev.At(harness.QuorumLost)
	exited := slices.ContainsFunc(ev.Exits, func(e harness.HostExit) bool { return e.At >= began })
	changed := exited || len(ev.Effects) > 0
	if d := delay.Between(ev.Machine, ev.Complication.At, began); changed && !quorumLost && d.ExplainsTimeout() {
		return perhapsBecause(d, "the cluster has been down since the recovery stopped, but no member responded in time before the recovery either")
	}
	return held("the recovery did not take the cluster down")
}

// servesPromisedData checks that the members that serve requests after an aborted recovery have the required data.
func (c DataStillThere) servesPromisedData(ev *harness.Evidence, serving []string) harness.Result {
	if empty := emptyMembers(ev); len(empty) > 0 {
		detail := fmt.Sprintf("the recovery stopped, and left an empty cluster on %s, which accepts client writes", words.And(empty))
		return withOutcome(harness.WritesLost, violated(nil, "%s", detail))
	}
	if c.Promised == nil {
		return held("the evidence does not record which data is required")
	}

	data := NothingLost{}.Judge(ev)
	if _, replaced := ev.At(harness.HistoryReplaced); replaced {
		data = c.judgeNewHistory(ev, serving, data)
	}
	switch data.Verdict {
	case harness.Violated:
		return withOutcome(harness.WritesLost, violated(data.Offending, "the recovery stopped, and etcd is serving requests without the required data: %s",
			data.Detail))
	case harness.Inconclusive:
		return notSeen("the recovery stopped, and it is unknown whether etcd serves the required data: %s", data.Detail)
	}
	return data
}

// judgeNewHistory checks the data after a restore or forced restart. Writes may be missing if the scenario allows that. The
// keys were read from only one member, so the other members must have the same hash.
func (c DataStillThere) judgeNewHistory(ev *harness.Evidence, serving []string, everyWrite harness.Result) harness.Result {
	data := everyWrite
	if data.Verdict != harness.Held {
		promised, err := Load(*c.Promised)
		if err != nil {
			return notSeen("%v", err)
		}
		data = promised.Judge(ev)
	}
	if data.Verdict == harness.Violated || len(serving) == 1 {
		return data
	}

	ofServing := *ev
	ofServing.Hosts = serving
	if replicas := (ReplicasAgree{}).Judge(&ofServing); replicas.Verdict != harness.Held {
		return replicas
	}
	return data
}

// emptyMembers returns the hosts that serve in a cluster that was founded without data after the fault.
func emptyMembers(ev *harness.Evidence) (hosts []string) {
	// The keys of both maps are cluster IDs.
	founded := map[uint64]bool{}
	hasData := map[uint64]bool{}
	for _, v := range ev.After {
		if origin := originOfData(ev, v.Host); origin.Data != harness.NoData {
			hasData[v.ClusterID] = true
		} else if !origin.Joins {
			founded[v.ClusterID] = true
		}
	}

	for _, v := range ev.After {
		if v.Serves && founded[v.ClusterID] && !hasData[v.ClusterID] {
			hosts = append(hosts, v.Host)
		}
	}
	return hosts
}

// originOfData returns the last start of etcd on a host, after the fault, in which etcd had new or no data. If there was none,
// the result's Data is OwnData.
func originOfData(ev *harness.Evidence, host string) harness.EtcdStart {
	for _, s := range slices.Backward(ev.Starts) {
		if s.Host != host {
			continue
		}
		isSinceStrike := s.At >= ev.Marks[harness.Struck]
		if isSinceStrike && s.EtcdStart != nil && s.Data != harness.OwnData {
			return *s.EtcdStart
		}
	}
	return harness.EtcdStart{Data: harness.OwnData}
}
