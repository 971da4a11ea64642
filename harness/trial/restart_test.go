package trial

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/cluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/pace"
)

// silentCluster is a cluster without hosts whose member m1 answers from a moment on.
type silentCluster struct {
	cluster.Recovered
	until time.Time
}

var serving = []harness.MemberView{{Host: "m1", Serves: true}}

func (c silentCluster) Look(context.Context, []harness.Host) []harness.MemberView {
	if time.Now().Before(c.until) {
		return []harness.MemberView{{Host: "m1", Error: context.DeadlineExceeded.Error()}}
	}
	return serving
}

func TestRestartWaitsForTheInitialCheckAndNoLonger(t *testing.T) {
	kubespray := []string{"election-timeout=5000", "experimental-initial-corrupt-check=true"}
	for _, c := range []struct {
		name            string
		settings        []string
		silence, waited time.Duration
		differs         string
	}{
		{"two requests for hashes time out, and a leader is elected", kubespray, 40 * time.Second, 40 * time.Second, ""},
		{"the members return at once", kubespray, time.Second, time.Second, ""},
		{"the settings do not explain the silence", nil, 40 * time.Second, patience, "etcd on m1 does not answer"},
	} {
		synctest.Test(t, func(t *testing.T) {
			begun := time.Now()
			members := silentCluster{cluster.Recovered{Slack: pace.Of(c.settings, c.settings, c.settings).Slack()}, begun.Add(c.silence)}
			differs, err := awaitReturn(t.Context(), members, nil, serving, nil)
			if waited := time.Since(begun); err != nil || differs != c.differs || waited != c.waited {
				t.Errorf("%s: got %q and %v after %v, want %q after %v", c.name, differs, err, waited, c.differs, c.waited)
			}
		})
	}
}
