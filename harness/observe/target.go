package observe

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness/client"
)

// askTimeout bounds each question that a healthy member answers from memory.
const askTimeout = 2 * time.Second

// Target is one member as it can be reached.
type Target struct {
	Host     string      // its host's name, for people
	Endpoint string      // host:port
	TLS      *tls.Config // nil: plain text
	As       Login       // who asks; zero: nobody in particular, who may do anything where there is no authentication
	// KubernetesPrefix has the keys of the Kubernetes that runs on the cluster; "": harness.KubernetesPrefix.
	KubernetesPrefix string
	KeyOwners        *KeyOwners // nil: nobody else writes
}

// Login is a name and a password. It never prints or encodes them.
type Login struct{ Name, Password string }

const redacted = "(etcd credentials)"

// Format prints that this is a user, whatever the verb.
func (Login) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, redacted) }

// MarshalText encodes that this is a user, in JSON too.
func (Login) MarshalText() ([]byte, error) { return []byte(redacted), nil }

// with calls ask with a new client of these targets. The error names the first.
func with(targets []Target, ask func(*clientv3.Client) error) error {
	if len(targets) == 0 {
		return errors.New("query etcd: no host specified")
	}
	endpoints := make([]string, 0, len(targets))
	for _, t := range targets {
		endpoints = append(endpoints, t.Endpoint)
	}
	c, err := open(endpoints, targets[0])
	if err != nil {
		return fmt.Errorf("query etcd on %s: %w", targets[0].Host, err)
	}
	defer c.Close()
	return ask(c)
}

func open(endpoints []string, t Target) (*clientv3.Client, error) {
	if t.As == (Login{}) {
		return client.New(endpoints, t.TLS)
	}
	return client.NewUser(endpoints, t.TLS, t.As.Name, t.As.Password, loginTimeout)
}

// FreshServed returns nil if a new client of these members gets an answer to a linearizable read within 2 s.
func FreshServed(ctx context.Context, targets []Target) error {
	return fresh(ctx, targets, linearizable)
}

// FreshListed returns nil if a new client gets the member list, linearizably as etcd's own tools request it.
func FreshListed(ctx context.Context, targets []Target) error {
	return fresh(ctx, targets, func(ctx context.Context, c *clientv3.Client) error {
		_, err := c.MemberList(ctx)
		return err
	})
}

func fresh(ctx context.Context, targets []Target, ask func(context.Context, *clientv3.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	return with(targets, func(c *clientv3.Client) error {
		if err := ask(ctx, c); err != nil {
			return fmt.Errorf("query etcd on %s and %d other hosts with a new client: %w", targets[0].Host, len(targets)-1, err)
		}
		return nil
	})
}

// linearizable reads a key that does not exist.
func linearizable(ctx context.Context, c *clientv3.Client) error {
	_, err := c.Get(ctx, "\x00", clientv3.WithCountOnly())
	return err
}
