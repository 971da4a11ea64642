package manual

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// This file determines whether a recovered cluster continues its history from before the fault, or has a new one that was
// created from a backup or a single survivor.
//
// It is needed only for runbooks and teams. A built-in procedure declares this in harness.Step.Replaces.

// HistoryBegan reports whether the recovery replaced the cluster's history, as a restore does, and when. It decides by the data that
// etcd was started with on each host.
//
// The history counts as replaced if at least as many members began a new history as kept their own data. Members that join with
// an empty disk are not counted. It also counts as replaced if the cluster ID changed or the Raft term decreased.
func HistoryBegan(ev *harness.Evidence) (at time.Duration, replaced bool) {
	struck, ok := ev.At(harness.Struck)
	if !ok || len(ev.Before) == 0 {
		return 0, false
	}
	first := time.Duration(-1) // time of the first start that began a new history
	others, kept := 0, 0
	for _, v := range ev.After {
		if v.Error != "" {
			continue
		}
		last := harness.EtcdStart{Data: harness.OwnData} // the last start that determined the member's data
		for _, s := range ev.Starts {
			if s.Host != v.Host || s.At < struck || s.EtcdStart == nil || (s.Data == harness.OwnData && !s.Forced) {
				continue
			}
			last = *s.EtcdStart
			if s.BeginsAnew() && !isBootWithoutEffect(ev, s) && (first < 0 || s.At < first) {
				first = s.At
			}
		}
		switch {
		case last.BeginsAnew():
			others++
		case last.Data != harness.NoData:
			kept++
		}
	}
	halfBeganAnew := others > 0 && others >= kept
	if !halfBeganAnew && !otherHistory(ev.Before, ev.After) {
		return 0, false
	}
	if first < 0 { // no recorded start explains the new history
		first, _ = ev.At(harness.ProcedureBegan)
	}
	return first, true
}

// isBootWithoutEffect reports whether etcd started without data on a booted replacement, and no client could use it: the drill
// started it before the recovery, or it exited by itself.
func isBootWithoutEffect(ev *harness.Evidence, s harness.HostStart) bool {
	r := ev.Replacement
	if r == nil || r.Kind != harness.ReplacementBooted || !slices.Contains(r.Hosts, s.Host) || s.Data != harness.NoData {
		return false
	}
	exit := slices.IndexFunc(ev.Exits, func(e harness.HostExit) bool { return e.Host == s.Host && e.At >= s.At })
	return s.At < ev.Marks[harness.ProcedureBegan] || (exit >= 0 && ev.Exits[exit].Code > 0 && !ev.Exits[exit].Asked)
}

// otherHistory reports whether any member has a new cluster ID or a lower Raft term, which proves that its history was
// replaced.
func otherHistory(before, after []harness.MemberView) bool {
	var term uint64
	var clusters []uint64
	for _, v := range before {
		if v.Error == "" {
			term = max(term, v.Term)
			clusters = append(clusters, v.ClusterID)
		}
	}
	return len(clusters) > 0 && slices.ContainsFunc(after, func(v harness.MemberView) bool {
		return v.Error == "" && (!slices.Contains(clusters, v.ClusterID) || v.Term < term)
	})
}
