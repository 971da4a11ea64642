package livecluster

import (
	"context"
	"crypto/tls"
	"errors"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/keyring"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// Client sends requests to the etcd members on a drill's hosts. The zero value uses neither TLS nor authentication.
type Client struct {
	TLS       *tls.Config
	As        observe.Login
	AgentLost func(host string, err error) // called if a host's agent turns out to be lost; may be nil

	KeyOwners *observe.KeyOwners
}

// Targets returns the members on these hosts.
func (c Client) Targets(hosts ...harness.Host) []observe.Target {
	targets := make([]observe.Target, 0, len(hosts))
	for _, h := range hosts {
		targets = append(targets, observe.Target{Host: h.Name(), Endpoint: h.ClientAddress(), TLS: c.TLS, As: c.As, KeyOwners: c.KeyOwners})
	}
	return targets
}

const (
	// requestTimeout bounds one attempt, because a member without a leader holds a request for seconds after the others
	// have elected one.
	requestTimeout = 500 * time.Millisecond
	retryInterval  = 20 * time.Millisecond
	loginTimeout   = 5 * time.Second // etcd checks passwords slowly on purpose
)

// Request is one attempt to read or write. It may be repeated.
type Request func(context.Context, *clientv3.Client) error

// Retry repeats a request through a fresh client of these hosts until it succeeds. It fails if ctx ends, if etcd refuses
// the user, if an alarm is raised, or if giveUp returns an error for a failed attempt. giveUp may be nil.
func (c Client) Retry(ctx context.Context, condition string, hosts []harness.Host, request Request, giveUp func(error) error) error {
	var conn *clientv3.Client
	defer func() {
		if conn != nil {
			_ = conn.Close() // all its requests have ended
		}
	}()
	return wait.UntilOr(ctx, retryInterval, condition, func(ctx context.Context) (ok bool, seen string, err error) {
		if conn == nil {
			conn, err = c.dial(hosts) // a login needs a leader, so it is repeated too
		}
		if err == nil {
			attempt, cancel := context.WithTimeout(ctx, requestTimeout)
			defer cancel()
			err = request(attempt, conn)
		}
		switch {
		case err == nil:
			return true, "", nil
		case keyring.Denied(err) || errors.Is(err, rpctypes.ErrNoSpace) || errors.Is(err, rpctypes.ErrCorrupt):
			return false, err.Error(), err
		case giveUp != nil:
			return false, err.Error(), giveUp(err)
		}
		return false, err.Error(), nil
	})
}

func (c Client) dial(hosts []harness.Host) (*clientv3.Client, error) {
	var endpoints []string
	for _, h := range hosts {
		endpoints = append(endpoints, h.ClientAddress())
	}
	if c.As == (observe.Login{}) {
		return client.New(endpoints, c.TLS)
	}
	return client.NewUser(endpoints, c.TLS, c.As.Name, c.As.Password, loginTimeout)
}
