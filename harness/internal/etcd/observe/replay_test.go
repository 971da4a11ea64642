package observe

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestReplayOfAFutureRevisionDoesNotWait(t *testing.T) {
	cluster, targets := startCluster(t, 1)
	put(t, dial(t, cluster), "k", "v") // revision 2
	changes := 0
	count := func(harness.WatchEvent) error { changes++; return nil }
	if _, err := Replay(t.Context(), targets[0], "k", 2, 2, count); err != nil || changes != 1 {
		t.Errorf("%d changes, %v", changes, err)
	}
	if _, err := Replay(t.Context(), targets[0], "k", 3, 2, count); err == nil || !strings.Contains(err.Error(), "no change after revision 2") {
		t.Errorf("%v", err)
	}
}
