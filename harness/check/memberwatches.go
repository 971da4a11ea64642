package check

import (
	"fmt"
	"slices"
	"sort"

	"github.com/etcd-firedrill/firedrill/harness"
)

// WatchersAgree holds when every member sent its watcher all changes in the recovered cluster's history, exactly once and in
// order. For revisions that were compacted, the members are compared with each other instead. After a restore or forced
// restart, etcd processes that have exited may have had different data, so only the order of their events is checked.
type WatchersAgree struct{ none }

// Name returns "watchers-agree".
func (WatchersAgree) Name() string { return "watchers-agree" }

// Claim returns the statement that is true if the check passes.
func (WatchersAgree) Claim() string {
	return "every member sends its watchers all changes, exactly once and in the same order"
}

// Judge compares the events that each member sent with the history that was read at the end.
func (WatchersAgree) Judge(ev *harness.Evidence) harness.Result {
	var wrong, missing []string
	var watches []harness.MemberWatch
	_, replaced := ev.At(harness.HistoryReplaced)
	for _, w := range ev.MemberWatches {
		if w.Disorder != "" {
			wrong = append(wrong, fmt.Sprintf("%s sent its watcher %s", w.Host, w.Disorder))
		}
		ofCurrentMember := w.Current && slices.Contains(ev.Hosts, w.Host)
		if !replaced || ofCurrentMember {
			watches = append(watches, w)
		}
	}

	if ev.Replay == nil || len(ev.Hosts) == 0 {
		return conclude(wrong, []string{"the history of the recovered cluster was not read"}, "")
	}
	history, err := replayedSpans(ev, watches)
	if err != nil {
		return conclude(wrong, []string{fmt.Sprintf("the recovered data cannot be read: %v", err)}, "")
	}

	compared := map[string]int64{}
	total := int64(0)
	since := ""
	for i, w := range watches {
		for j, sent := range w.Spans {
			if sent.From < ev.Replay.From {
				since = " since the last compaction"
				continue
			}
			if want := history[i][j]; sent != want {
				wrong = append(wrong, fmt.Sprintf("the %d changes that %s sent for revisions %d to %d differ from the %d changes in the cluster's history",
					sent.Events, w.Host, sent.From, sent.To, want.Events))
			}
			total += sent.Events
			if w.Current {
				compared[w.Host] += sent.Events
			}
		}
	}

	for _, host := range ev.Hosts {
		w, _ := find(watches, func(w harness.MemberWatch) bool { return w.Host == host && w.Current })
		switch {
		case w.Last() < w.Awaited:
			missing = append(missing, fmt.Sprintf("%s sent changes only up to revision %d, but revision %d was acknowledged", host, w.Last(), w.Awaited))
		case compared[host] < minSamples:
			missing = append(missing, fmt.Sprintf("%s sent only %d changes that can be compared", host, compared[host]))
		}
	}
	return conclude(append(wrong, differingSpans(watches)...), missing, "all %d changes that members sent%s match the cluster's history", total, since)
}

// replayedSpans returns the spans of each watch as the recovered cluster's history has them.
func replayedSpans(ev *harness.Evidence, watches []harness.MemberWatch) ([][]harness.WatchSpan, error) {
	all := make([][]harness.WatchSpan, len(watches))
	for i, w := range watches {
		for _, s := range w.Spans {
			all[i] = append(all[i], harness.WatchSpan{From: s.From, To: s.To})
		}
	}

	for k, err := range ev.Ledger.Keys() {
		if err != nil {
			return nil, err
		}
		for _, e := range k.Replayed {
			for _, spans := range all {
				at := sort.Search(len(spans), func(i int) bool { return spans[i].To >= e.Revision })
				if at < len(spans) && spans[at].From <= e.Revision {
					spans[at].Add(e)
				}
			}
		}
	}
	return all, nil
}

// differingSpans describes where two members sent different changes for the same revisions.
func differingSpans(watches []harness.MemberWatch) (wrong []string) {
	type sent struct {
		by   string
		span harness.WatchSpan
	}
	first := map[interval]sent{}
	for _, w := range watches {
		for _, s := range w.Spans {
			if other, ok := first[interval{s.From, s.To}]; !ok {
				first[interval{s.From, s.To}] = sent{w.Host, s}
			} else if other.span != s {
				wrong = append(wrong, fmt.Sprintf("%s and %s sent different changes for revisions %d to %d", other.by, w.Host, s.From, s.To))
			}
		}
	}
	return wrong
}
