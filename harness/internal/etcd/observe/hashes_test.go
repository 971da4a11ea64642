package observe

import (
	"context"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A member that loads a large database listens, and answers later. A dead one refuses connections, and is not waited for.
func TestAMemberThatIsStillStartingIsWaitedFor(t *testing.T) {
	t.Parallel()
	cluster, targets := startCluster(t, 1)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	await := func(lateTimeout time.Duration) error {
		return withClient(targets, func(c *clientv3.Client) error {
			_, err := awaitRevision(ctx, c, targets[0], 1, lateTimeout)
			return err
		})
	}
	m := cluster.Members[0]
	if err := m.Pause(); err != nil {
		t.Fatal(err)
	}
	resumed(t, askTimeout+time.Second, m.Resume)
	if err := await(time.Hour); err != nil {
		t.Errorf("a member that answers late: %v", err)
	}
	if err := m.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := await(time.Hour); err == nil || !strings.Contains(err.Error(), "get the current revision") || ctx.Err() != nil {
		t.Errorf("a dead member, %v: %v", ctx.Err(), err)
	}
}
