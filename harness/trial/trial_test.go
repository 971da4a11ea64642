package trial

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/cluster"
)

func TestTrialsWaitLongerForMembersWithMuchData(t *testing.T) {
	for _, slack := range []time.Duration{0, time.Minute} {
		if got := limit(cluster.Recovered{Slack: slack}, patience); got != patience+slack {
			t.Errorf("with a slack of %v a trial waits for %v", slack, got)
		}
	}
}
