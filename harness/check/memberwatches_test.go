package check_test

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// watched gives each member a watcher that received the whole history. What m3 sends is altered first.
func watched(alter func([]harness.WatchEvent) []harness.WatchEvent) func(*harness.Evidence, *book) {
	return func(ev *harness.Evidence, b *book) {
		b.replayed = b.seen
		for _, host := range ev.Hosts {
			events, spans := b.seen, []harness.WatchSpan{{From: 2}, {From: 100}}
			if host == "m3" && alter != nil {
				events = alter(slices.Clone(events))
			}
			for _, e := range events {
				spans[e.Revision/100].To = e.Revision
				spans[e.Revision/100].Add(e)
			}
			ev.MemberWatches = append(ev.MemberWatches, harness.MemberWatch{Host: host, Spans: spans, Current: true, Awaited: 147})
		}
	}
}

func oneLeftOut(all []harness.WatchEvent) []harness.WatchEvent { return slices.Delete(all, 30, 31) }

func historyCompacted(ev *harness.Evidence, _ *book) { ev.Replay.From = 90 }

// earlierProcess adds the watch of a process that sent other changes, and has ended.
func earlierProcess(ev *harness.Evidence, _ *book) {
	ev.MemberWatches = append(ev.MemberWatches, harness.MemberWatch{Host: "m2", Spans: []harness.WatchSpan{{From: 2, To: 80, Events: 79, Digest: 1}}})
}

var memberWatchCases = []judged{
	{check.WatchersAgree{}, "all send the same", watched(nil), harness.Held},
	{check.WatchersAgree{}, "one leaves a change out", watched(oneLeftOut), harness.Violated},
	{check.WatchersAgree{}, "one sends another value", watched(func(all []harness.WatchEvent) []harness.WatchEvent { all[120].Value++; return all }), harness.Violated},
	{check.WatchersAgree{}, "one falls silent", watched(func(all []harness.WatchEvent) []harness.WatchEvent { return all[:130] }), harness.Inconclusive},
	{check.WatchersAgree{}, "one goes back in time", all(watched(nil), func(ev *harness.Evidence, _ *book) {
		ev.MemberWatches[1].Disorder = "revision 7 of k after revision 9"
	}), harness.Violated},
	{check.WatchersAgree{}, "the last process of one sent nothing", all(watched(nil), inPlace, func(ev *harness.Evidence, _ *book) {
		ev.MemberWatches[1].Current = false
	}), harness.Inconclusive},
	{check.WatchersAgree{}, "the history was compacted", all(watched(nil), historyCompacted), harness.Held},
	{check.WatchersAgree{}, "one leaves out a change that was compacted since", all(watched(oneLeftOut), historyCompacted), harness.Violated},
	{check.WatchersAgree{}, "an earlier process had the history that was replaced", all(watched(nil), earlierProcess), harness.Held},
	{check.WatchersAgree{}, "an earlier process sent what is gone, in one history", all(watched(nil), earlierProcess, inPlace), harness.Violated},
	{check.WatchersAgree{}, "the history was not read", all(watched(nil), func(ev *harness.Evidence, _ *book) { ev.Replay = nil }), harness.Inconclusive},
	{check.WatchersAgree{}, "no host is left", all(watched(nil), noHosts), harness.Inconclusive},
	{check.WatchersAgree{}, "a host that has left had the history that was replaced", all(watched(oneLeftOut), func(ev *harness.Evidence, _ *book) { ev.Hosts = ev.Hosts[:2] }), harness.Held},
	{check.WatchersAgree{}, "one was watched only from a later revision", all(watched(nil), func(ev *harness.Evidence, _ *book) { ev.MemberWatches[2].Spans = ev.MemberWatches[2].Spans[1:] }), harness.Held},
	{check.WatchersAgree{}, "one falls silent after a restart", all(inPlace, watched(nil), func(ev *harness.Evidence, _ *book) {
		ev.MemberWatches[2].Awaited = 200
		ev.MemberWatches = slices.Insert(ev.MemberWatches, 0, harness.MemberWatch{Host: "m3"})
	}), harness.Inconclusive},
}
