package fault

import (
	"context"
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// ExceedQuota writes one key again and again until etcd raises the alarm NOSPACE, and deletes it. Its old revisions fill the
// database, as in a cluster that nobody compacts. It needs a small quota: see harness.ClusterSpec.Room and
// harness.ReducedQuota. Unless the drill reduces the quota, it uses etcd's HTTP gateway, without TLS.
type ExceedQuota struct{ Through harness.Selector }

func (f ExceedQuota) String() string {
	return fmt.Sprintf("write through %s until the space quota is exceeded", f.Through.Words())
}

// fillBytes is the size of each value. etcd refuses the first value that exceeds the quota, so less than fillBytes remains
// free.
const fillBytes = 64 << 10

// Inject returns when etcd refuses writes.
func (f ExceedQuota) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	if s.ReducesQuota() {
		return onEachHost(ctx, s, f, f.Through, func(ctx context.Context, h harness.Host) error { return s.FillQuota(ctx, h, ownKey) })
	}

	key := base64.StdEncoding.EncodeToString([]byte(ownKey))
	put := fmt.Sprintf(`{"key":%q,"value":%q}`, key, base64.StdEncoding.EncodeToString(make([]byte, fillBytes)))
	return onEachHost(ctx, s, f, f.Through, func(ctx context.Context, h harness.Host) (err error) {
		var answer struct{}
		for err == nil {
			err = postToGateway(ctx, h, "kv/put", put, &answer)
		}
		if !strings.Contains(err.Error(), "database space exceeded") {
			return err
		}
		return postToGateway(ctx, h, "kv/deleterange", fmt.Sprintf(`{"key":%q}`, key), &answer)
	})
}
