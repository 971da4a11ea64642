package snapshot

import (
	"fmt"
	"strings"
	"testing"
)

func TestTheDeltasAfterASnapshotMustBeWholeAndWithoutAGap(t *testing.T) {
	for name, c := range map[string]struct {
		full, delta, content string
		want                 string
	}{
		"the next delta":                {"Full-0-10-1", "Incr-11-20-2", "[]", "1 deltas, 0 problems"},
		"an earlier delta":              {"Full-0-10-1", "Incr-5-10-2", "[]", "0 deltas, 0 problems"},
		"another folder":                {"Full-0-10-1", "b/Incr-11-20-2", "[]", "0 deltas, 0 problems"},
		"a gap":                         {"Full-0-10-1", "Incr-12-20-2", "[]", "1 deltas, 1 problems"},
		"a snapshot without a revision": {"etcd.db", "Incr-12-20-2", "[]", "1 deltas, 0 problems"},
		"a truncated delta":             {"Full-0-10-1", "Incr-11-20-2", "[{", "1 deltas, 1 problems"},
		"no checksum":                   {"Full-0-10-1", "Incr-11-20-2", `[{"etcdEvent":{}}]` + strings.Repeat(" ", 40), "1 deltas, 1 problems"},
	} {
		s := Source{deltas: deltasAfter(inMemory(c.full, ""), []*backup{inMemory(c.delta, c.content)})}
		problems, err := s.VerifyDeltas(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%d deltas, %d problems", len(s.deltas), len(problems)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
