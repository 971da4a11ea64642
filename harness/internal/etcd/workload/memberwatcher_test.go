package workload

import (
	"fmt"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
)

func TestMemberWatcherRecordsSpansAndDisorder(t *testing.T) {
	changes := func(revisions ...int64) *pb.WatchResponse {
		resp := &pb.WatchResponse{}
		for _, r := range revisions {
			resp.Events = append(resp.Events, &mvccpb.Event{Kv: &mvccpb.KeyValue{Key: []byte("k"), ModRevision: r}})
		}
		return resp
	}
	for name, c := range map[string]struct {
		sent []*pb.WatchResponse
		want string
	}{
		"a transaction":         {[]*pb.WatchResponse{changes(5, 6, 6), changes(7)}, "5-7:4 "},
		"a gap is in the span":  {[]*pb.WatchResponse{changes(8), changes(600, 600)}, "5-49:1 50-600:2 "},
		"a compaction is not":   {[]*pb.WatchResponse{changes(5), {CompactRevision: 20}, changes(22)}, "5-5:1 21-22:1 "},
		"back in time":          {[]*pb.WatchResponse{changes(5, 7, 6)}, "5-7:2 revision 6 of k after revision 7"},
		"a revision sent twice": {[]*pb.WatchResponse{changes(5), changes(5)}, "5-5:1 revision 5 of k after revision 5"},
	} {
		w, got := &memberWatcher{next: 5}, ""
		for _, resp := range c.sent {
			w.take(resp)
		}
		for _, s := range w.rec.Spans {
			got += fmt.Sprintf("%d-%d:%d ", s.From, s.To, s.Events)
		}
		if got += w.rec.Disorder; got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestOlderSpansAreJoined(t *testing.T) {
	w, want := &memberWatcher{next: 1}, harness.WatchSpan{From: longSpan, To: 2*longSpan - 1}
	for revision := int64(1); revision < 10*longSpan; revision++ {
		event := &mvccpb.Event{Kv: &mvccpb.KeyValue{ModRevision: revision}}
		w.take(&pb.WatchResponse{Events: []*mvccpb.Event{event}})
		if revision >= want.From && revision <= want.To {
			want.Add(observe.ChangeOf(event))
		}
	}
	if spans := w.rec.Spans; len(spans) != 9+shortSpans || spans[1] != want {
		t.Errorf("%d spans, the second %+v, want %+v", len(spans), spans[1], want)
	}
}
