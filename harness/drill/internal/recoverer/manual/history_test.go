package manual

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestBeganFindsTheStartOfANewHistory(t *testing.T) {
	old := []harness.MemberView{{Host: "m1", ClusterID: 1, Term: 5}, {Host: "m2", ClusterID: 1, Term: 5}, {Host: "m3", ClusterID: 1, Term: 5}}
	same := func(hosts ...string) (views []harness.MemberView) {
		for _, h := range hosts {
			views = append(views, harness.MemberView{Host: h, ClusterID: 1, Term: 9})
		}
		return views
	}
	const struck, never = 10 * time.Second, time.Duration(-1)
	start := func(host string, at int, s harness.EtcdStart) harness.HostStart {
		return harness.HostStart{Host: host, At: time.Duration(at) * time.Second, EtcdStart: &s}
	}
	own, restored := harness.EtcdStart{Data: harness.OwnData}, harness.EtcdStart{Data: harness.OtherData}
	forced := harness.EtcdStart{Data: harness.OwnData, Forced: true}
	blank, joins := harness.EtcdStart{Data: harness.NoData}, harness.EtcdStart{Data: harness.NoData, Joins: true}
	for name, c := range map[string]struct {
		after  []harness.MemberView
		starts []harness.HostStart
		want   time.Duration
	}{
		"nobody did anything":             {same("m1", "m2", "m3"), nil, never},
		"a restart":                       {same("m1", "m2", "m3"), []harness.HostStart{start("m1", 11, own)}, never},
		"a replaced member":               {same("m1", "m2", "m4"), []harness.HostStart{start("m4", 12, joins)}, never},
		"a snapshot tried on a spare":     {same("m1", "m2", "m3"), []harness.HostStart{start("m9", 12, restored), start("m3", 14, joins)}, never},
		"tried where the member joins":    {same("m1", "m2", "m4"), []harness.HostStart{start("m4", 12, restored), start("m4", 14, joins)}, never},
		"wiped, and wrongly started once": {same("m1", "m2", "m3"), []harness.HostStart{start("m3", 12, blank), start("m3", 14, joins)}, never},
		"restored everywhere":             {same("m1", "m2", "m3"), []harness.HostStart{start("m1", 12, restored), start("m2", 13, restored), start("m3", 13, restored)}, 12 * time.Second},
		"restored, and restarted":         {same("m1"), []harness.HostStart{start("m1", 12, restored), start("m1", 15, own)}, 12 * time.Second},
		"restored on two of three":        {same("m1", "m2", "m3"), []harness.HostStart{start("m1", 12, restored), start("m2", 13, restored)}, 12 * time.Second},
		"restored twice":                  {same("m1"), []harness.HostStart{start("m1", 12, restored), start("m1", 15, restored)}, 12 * time.Second},
		"forced, the others join":         {same("m1", "m2", "m3"), []harness.HostStart{start("m1", 12, forced), start("m2", 14, joins), start("m3", 16, joins), start("m1", 18, own)}, 12 * time.Second},
		"forced before the strike":        {same("m1", "m2", "m3"), []harness.HostStart{start("m1", 5, forced)}, never},
		"begun with nothing":              {[]harness.MemberView{{Host: "m1", ClusterID: 1, Term: 2}}, []harness.HostStart{start("m1", 12, blank)}, 12 * time.Second},
		"another cluster, and no start":   {[]harness.MemberView{{Host: "m1", ClusterID: 2, Term: 9}}, nil, 11 * time.Second},
		"nobody was heard":                {[]harness.MemberView{{Host: "m1", Error: "refused"}}, []harness.HostStart{start("m1", 12, restored)}, never},
	} {
		ev := &harness.Evidence{Before: old, After: c.after, Starts: c.starts, Marks: map[harness.Mark]time.Duration{harness.Struck: struck, harness.ProcedureBegan: struck + time.Second}}
		at, replaced := HistoryBegan(ev)
		if replaced != (c.want != never) || replaced && at != c.want {
			t.Errorf("%s: %v, %v; want %v", name, at, replaced, c.want)
		}
	}
}

func TestNewClusterIDOrLowerTermIsANewHistory(t *testing.T) {
	view := func(cluster, term uint64) harness.MemberView {
		return harness.MemberView{ClusterID: cluster, Term: term}
	}
	mute := harness.MemberView{Error: "deadline exceeded"}
	for name, c := range map[string]struct {
		before, after []harness.MemberView
		want          bool
	}{
		"the same, and an election":   {[]harness.MemberView{view(1, 2), view(1, 2)}, []harness.MemberView{view(1, 3), mute}, false},
		"another cluster":             {[]harness.MemberView{view(1, 2)}, []harness.MemberView{view(2, 9)}, true},
		"terms that began anew":       {[]harness.MemberView{view(1, 5), mute}, []harness.MemberView{view(1, 2)}, true},
		"nobody was heard afterwards": {[]harness.MemberView{view(1, 5)}, []harness.MemberView{mute}, false},
		"nobody was heard before":     {[]harness.MemberView{mute}, []harness.MemberView{view(2, 2)}, false},
	} {
		if got := otherHistory(c.before, c.after); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
