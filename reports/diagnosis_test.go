package reports_test

import (
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

func TestDiagnosisNamesEmptyAndSplitClusters(t *testing.T) {
	view := func(host string, id, leader uint64, members int) harness.MemberView {
		return harness.MemberView{Host: host, MemberID: id, Leader: leader, Serves: true, Members: make([]harness.Member, members)}
	}
	one := []harness.MemberView{view("m1", 1, 1, 3), view("m2", 2, 1, 3), view("m3", 3, 1, 3)}
	empty, joined, restored := harness.EtcdStart{Data: harness.NoData}, harness.EtcdStart{Data: harness.NoData, Joins: true}, harness.EtcdStart{Data: harness.OtherData}
	for name, c := range map[string]struct {
		after  []harness.MemberView
		starts []harness.EtcdStart // on m1, m2, m3, m1 and so on
		want   string
	}{
		"equal IDs":                     {[]harness.MemberView{view("m1", 7, 7, 1), view("m2", 7, 7, 1), view("m3", 7, 7, 1)}, nil, "three single-member clusters"},
		"one and two":                   {[]harness.MemberView{view("m1", 1, 1, 1), view("m2", 2, 2, 2), view("m3", 3, 2, 2)}, nil, "two separate clusters"},
		"the leader changed meanwhile":  {[]harness.MemberView{view("m1", 1, 1, 3), view("m2", 2, 2, 3), view("m3", 3, 2, 3)}, nil, ""},
		"all without data":              {one, []harness.EtcdStart{empty, empty, empty}, "an empty cluster"},
		"empty, and restarted":          {one, []harness.EtcdStart{empty, joined, joined, {Data: harness.OwnData}}, "an empty cluster"},
		"empty, then restored":          {one, []harness.EtcdStart{empty, empty, empty, restored, restored, restored}, ""},
		"two joined a restored one":     {one, []harness.EtcdStart{restored, joined, joined}, ""},
		"each replaced while they lead": {one, []harness.EtcdStart{joined, joined, joined}, ""},
		"only the first start":          {one, nil, ""},
	} {
		ev := &harness.Evidence{Before: one, After: c.after, Marks: map[harness.Mark]time.Duration{harness.Struck: ms(10)}}
		for _, v := range one {
			ev.Starts = append(ev.Starts, harness.HostStart{Host: v.Host, At: ms(1), EtcdStart: &empty})
		}
		for i, start := range c.starts {
			ev.Starts = append(ev.Starts, harness.HostStart{Host: one[i%3].Host, At: ms(20), EtcdStart: &start})
		}
		violated := harness.Finding{Kind: harness.Promise}
		violated.Verdict = harness.Violated
		got := reports.New(ev, []harness.Finding{violated}, nil, reports.Timings{}).Diagnosis
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: the diagnosis is %q, want %q", name, got, c.want)
		}
	}
}

func TestStoppedRecoverySaysThatItLeftAnEmptyCluster(t *testing.T) {
	views := []harness.MemberView{{Host: "m1", Serves: true}}
	ev := &harness.Evidence{
		Before: views, After: views, Complication: &harness.ComplicationRecord{Name: harness.BackupDamaged},
		Starts: []harness.HostStart{{Host: "m1", EtcdStart: &harness.EtcdStart{Data: harness.NoData}}},
	}
	r := reports.New(ev, []harness.Finding{{Kind: harness.Promise, Verdict: harness.Held}}, nil, reports.Timings{})
	if !strings.Contains(r.Diagnosis, "started without data") || reports.Diagnose(ev, r) != nil {
		t.Errorf("the diagnosis is %q, want an empty cluster and no cause", r.Diagnosis)
	}
}
