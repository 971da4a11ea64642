package manual

import (
	"context"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

// execCommand runs one command on a host.
func execCommand(ctx context.Context, r *request) (err error) {
	r.exitCode, err = r.host.Exec(ctx, r.args[1:], harness.Streams{In: r.in, Out: r.out, Err: r.err})
	if now, err := r.host.Etcd(ctx); err == nil && !now.Manifest {
		r.recovery.stops(r.host.Name())
	}
	return err
}

// startEtcd starts a host's etcd with changes to its original flags.
func startEtcd(ctx context.Context, r *request) error {
	var flags []string
	for _, flag := range r.args[1:] {
		flags = append(flags, strings.TrimPrefix(flag, "--"))
	}
	original, ok := r.site.Hosts.Flags(r.host.Name())
	if !ok {
		return fmt.Errorf("%w: start etcd on %s: no flags have been configured", site.ErrMistake, r.host.Name())
	}
	unchanged, err := r.site.Provider.StartEtcd(ctx, r.host, original, flags)
	if unchanged {
		return r.recovery.starts(ctx, r.host.Name())
	}
	return err // Recovery.watch points the clients at the new etcd
}

// stopEtcd stops a host's etcd, and waits until it has ended.
func stopEtcd(ctx context.Context, r *request) error {
	if err := r.site.Provider.StopEtcd(ctx, r.host); err != nil {
		return err
	}
	r.recovery.stops(r.host.Name())
	return nil
}
