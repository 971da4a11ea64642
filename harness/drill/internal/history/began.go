package history

import (
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Began returns when the recovered cluster's history began, by what etcd was started with on
// each host. replaced is false if it is the history of before the strike.
//
// It is another one if at least as many members began with other data as went on with their own.
// Members that join with an empty disk take the history that they find. If no start explains it, the
// cluster's ID or its terms may.
func Began(ev *harness.Evidence) (at time.Duration, replaced bool) {
	struck, ok := ev.At(harness.Struck)
	if !ok || len(ev.Before) == 0 {
		return 0, false
	}
	first := time.Duration(-1) // start with other data than before
	others, kept := 0, 0
	for _, v := range ev.After {
		if v.Error != "" {
			continue
		}
		last := harness.EtcdStart{Data: harness.OwnData} // that decided what it holds
		for _, s := range ev.Starts {
			if s.Host != v.Host || s.At < struck || s.EtcdStart == nil || (s.Data == harness.OwnData && !s.Forced) {
				continue
			}
			last = *s.EtcdStart
			if s.BeginsAnew() && (first < 0 || s.At < first) {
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
	if others > 0 && others >= kept {
		return first, true
	}
	if !otherHistory(ev.Before, ev.After) {
		return 0, false
	}
	if first < 0 { // nobody saw a start that explains it
		first, _ = ev.At(harness.ProcedureBegan)
	}
	return first, true
}

// otherHistory reports whether members cannot have the history that they had before: the cluster has
// another ID, or its terms began again.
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
