package client

import (
	"crypto/tls"
	"fmt"
	"math"
	"time"

	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/keyring"
)

const (
	// dialTimeout bounds one attempt to connect: to a host that is off, nothing answers.
	dialTimeout = time.Second
	// maxBackOff caps the pause between attempts. gRPC's own grows to 2 minutes;
	// measured, a stock client acknowledged 4.2 s after a 20 s outage had ended.
	maxBackOff = 10 * time.Millisecond
	// keepAlive finds a peer that vanished without a word (a host that lost
	// power): ping after this much silence, give up after as much again. gRPC
	// allows no shorter interval than 10 s.
	keepAlive = 10 * time.Second
)

// New returns a client of these endpoints (host:port, all tried in turn, round
// robin) whose own back-off adds at most 12 ms (it jitters) to an outage. It connects when
// it is first used. tls nil: plain text. The caller closes it.
func New(endpoints []string, tls *tls.Config) (*clientv3.Client, error) {
	return open(quick(endpoints, tls))
}

func quick(endpoints []string, tls *tls.Config) clientv3.Config {
	config := stock(endpoints, tls)
	config.DialKeepAliveTime = keepAlive
	config.DialKeepAliveTimeout = time.Second
	config.DialOptions = append(config.DialOptions, grpc.WithConnectParams(grpc.ConnectParams{
		Backoff:           backoff.Config{BaseDelay: maxBackOff / 2, Multiplier: 1.5, Jitter: 0.2, MaxDelay: maxBackOff},
		MinConnectTimeout: dialTimeout,
	}))
	return config
}

// NewStock returns a client with clientv3's own settings, as most applications
// have it.
func NewStock(endpoints []string, tls *tls.Config) (*clientv3.Client, error) {
	return open(stock(endpoints, tls))
}

// NewUser is New for a client that logs in by name and password, and again when etcd
// refuses its token. The first login may take as long as within.
func NewUser(endpoints []string, tls *tls.Config, user, password string, within time.Duration) (*clientv3.Client, error) {
	config := quick(endpoints, tls)
	config.Username = user
	config.Password = password
	config.DialTimeout = within
	return open(config)
}

func stock(endpoints []string, tls *tls.Config) clientv3.Config {
	return clientv3.Config{
		Endpoints:          endpoints,
		TLS:                tls,
		MaxCallRecvMsgSize: math.MaxInt32,
		// clientv3 logs every retry; what happened is in the ledger.
		Logger: zap.NewNop(),
		// It watches, and alters nothing.
		DialOptions: []grpc.DialOption{grpc.WithStatsHandler(sending{})},
	}
}

func open(config clientv3.Config) (*clientv3.Client, error) {
	if len(config.Endpoints) == 0 {
		return nil, fmt.Errorf("dial etcd: no endpoint was given")
	}
	if config.Username == "" {
		config.DialOptions = append(config.DialOptions, keyring.DialOptions(config.Endpoints[0])...)
	}
	c, err := clientv3.New(config)
	if err != nil {
		return nil, fmt.Errorf("dial etcd at %v: %w", config.Endpoints, err)
	}
	return c, nil
}
