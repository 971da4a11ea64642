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
	// dialTimeout limits each connection attempt, because a host that is powered off never responds.
	dialTimeout = time.Second
	// maxBackOff caps the pause between connection attempts. gRPC's default grows to 2 minutes: in a measurement, a client with
	// default settings needed another 4.2 s to complete a write after a 20 s outage.
	maxBackOff = 10 * time.Millisecond
	// keepAlive is the idle time after which the client pings the server, to detect a host that lost power without closing the
	// connection. gRPC allows no shorter interval than 10 s.
	keepAlive = 10 * time.Second
)

// New returns a client that uses the endpoints (host:port) round robin. It reconnects quickly, so its back-off, including
// jitter, adds at most 12 ms to an outage. It connects on first use, in plain text if tls is nil. The caller must close it.
func New(endpoints []string, tls *tls.Config) (*clientv3.Client, error) {
	return open(fastReconnectConfig(endpoints, tls))
}

func fastReconnectConfig(endpoints []string, tls *tls.Config) clientv3.Config {
	config := defaultConfig(endpoints, tls)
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
	return open(defaultConfig(endpoints, tls))
}

// NewUser is New for a client that logs in by name and password, and again when etcd
// refuses its token. The first login may take as long as within.
func NewUser(endpoints []string, tls *tls.Config, user, password string, within time.Duration) (*clientv3.Client, error) {
	config := fastReconnectConfig(endpoints, tls)
	config.Username = user
	config.Password = password
	config.DialTimeout = within
	return open(config)
}

func defaultConfig(endpoints []string, tls *tls.Config) clientv3.Config {
	return clientv3.Config{
		Endpoints:          endpoints,
		TLS:                tls,
		MaxCallRecvMsgSize: math.MaxInt32,
		// clientv3 would log every retry, and the operation log already records the outcomes.
		Logger: zap.NewNop(),
		// The handler only observes when requests are sent.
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
