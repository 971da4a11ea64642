package effects

import (
	"context"
	"crypto/tls"
	"time"

	"google.golang.org/grpc/connectivity"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
)

const (
	connectTimeout = 50 * time.Millisecond // delays a step at most once per start of etcd
	listTimeout    = time.Second           // delays a step at most once per connection to a hung member
)

// link is a connection to one member, which is made in the background. A step must not wait for it, because an etcd that
// starts without a quorum accepts connections and never answers.
type link struct {
	client   *clientv3.Client // nil: closed
	endpoint string
	tls      *tls.Config
	started  int // the start count that was last passed to list
}

// connect starts connecting, unless the link is already connected or connecting. After a failure it creates a new client,
// because the default client has a long back-off. That back-off keeps the link idle between steps.
func (l *link) connect(endpoint string, config *tls.Config) {
	if l.client == nil || l.endpoint != endpoint || l.client.ActiveConnection().GetState() == connectivity.TransientFailure {
		l.close()
		c, err := client.NewStock([]string{endpoint}, config)
		if err != nil {
			return
		}
		l.client = c
		l.endpoint = endpoint
		l.tls = config
	}
	l.client.ActiveConnection().Connect()
}

func (l *link) close() {
	if l.client != nil {
		_ = l.client.Close() // no request runs
		l.client = nil
	}
}

// list returns the member's local member list, which needs no quorum, or nil if it does not respond. started counts the
// requested starts of the member. If it has changed, list briefly waits for a connection, because one step may both start etcd
// and add a member.
func (l *link) list(ctx context.Context, started int) (members []harness.Member) {
	var wait time.Duration
	if l.client != nil && l.started != started {
		l.started = started
		wait = connectTimeout
		l.connect(l.endpoint, l.tls)
	}
	if l.client == nil || !l.isReady(ctx, wait) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	answer, err := etcdserverpb.NewClusterClient(l.client.ActiveConnection()).MemberList(ctx, &etcdserverpb.MemberListRequest{})
	if err != nil {
		l.close()
		return nil
	}
	for _, m := range answer.Members {
		members = append(members, harness.Member{ID: m.ID, Name: m.Name, PeerURLs: m.PeerURLs, Learner: m.IsLearner})
	}
	return members
}

// isReady reports whether there is a connection, or one is made in time.
func (l *link) isReady(ctx context.Context, within time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	for conn := l.client.ActiveConnection(); ; {
		state := conn.GetState()
		if state == connectivity.Ready || state == connectivity.TransientFailure || !conn.WaitForStateChange(ctx, state) {
			return state == connectivity.Ready
		}
	}
}
