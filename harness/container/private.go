//go:build linux

package container

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"

	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

var (
	_ optional.PrivateRuntime = (*Runtime)(nil)
	_ optional.PrivateRuntime = realRuntime{}
)

// BuildPrivate is like Build, but only the current user can reach the hosts: the network is isolated, and the forwarded ports
// reject other users. It is exported only for package drill.
func (r *Runtime) BuildPrivate(ctx context.Context, drill string) (optional.PrivateRack, error) {
	k, err := r.buildRack(ctx, drill, true)
	if err != nil {
		return nil, err
	}
	k.private = true
	return k, nil
}

// BuildPrivate is like Build, but only the current user can reach the hosts.
func (r realRuntime) BuildPrivate(ctx context.Context, drill string) (optional.PrivateRack, error) {
	k, err := r.buildRack(ctx, drill)
	if err != nil {
		return nil, err
	}
	k.private = true
	return k, nil
}

// Exposure returns an error if other users can reach the hosts although the rack is private.
func (k *rack) Exposure(ctx context.Context) error {
	if err := port.CheckOwners(); err != nil {
		return hint.Add(fmt.Errorf("the kernel does not report who owns a connection: %w", err), "load the kernel module tcp_diag")
	}
	return k.CheckNetworkIsClosed(ctx)
}

// CheckNetworkIsClosed verifies that the engine's machine has no address in the hosts' network.
func (k *rack) CheckNetworkIsClosed(ctx context.Context) error {
	found, err := k.runtime.engine.api.NetworkInspect(ctx, k.network, client.NetworkInspectOptions{})
	if err != nil {
		return fmt.Errorf("inspect the network %s: %w", k.network, err)
	}
	// Podman drops the options that it does not know (CreateNetwork in its pkg/api/handlers/compat/networks.go).
	if found.Network.Options[inhibitIPv4] != "true" {
		return hint.Add(errors.New("the container engine cannot isolate a network from the machine that it runs on"), "use Docker 20.10 or later")
	}
	return nil
}

// Exposure is like rack.Exposure, but also fails if the hosts have no user namespace.
func (k *realRack) Exposure(ctx context.Context) error {
	if k.WhyConfined() != "" {
		reason := errors.New("the hosts have no user namespace, so a user with the same ID as one of their processes can read their files")
		return hint.Add(reason, "omit --no-user-namespace, and use an engine that allows user namespaces and an image without a VOLUME")
	}
	return k.rack.Exposure(ctx)
}

// newForwarder returns the forwarder for one of the rack's hosts.
func (k *rack) newForwarder() *forwarder { return &forwarder{ownUserOnly: k.private} }

// privateMachine is a plain host (not a system container) in a private rack. Clients reach its etcd through a forwarder.
type privateMachine struct {
	*machine
	forwarder *forwarder
}

// bringUpPrivate is bringUp for a machine of a private rack.
func (k *rack) bringUpPrivate(ctx context.Context, spec harness.HostSpec, m *machine) (*agent.Host, error) {
	private := privateMachine{machine: m, forwarder: k.newForwarder()}
	return bringUp(ctx, spec, private, func(ctx context.Context, host *agent.Host) error {
		private.forwarder.connect(plainDialer{host})
		return createStandardDirs(ctx, host)
	})
}

// PowerOn boots the machine, and forwards clients until the session is closed.
func (m privateMachine) PowerOn(ctx context.Context) (io.ReadWriteCloser, error) {
	session, err := m.machine.PowerOn(ctx)
	if err != nil {
		return nil, err
	}

	etcd := net.JoinHostPort(m.PeerAddress(), strconv.Itoa(harness.ClientPort))
	stop, err := m.forwarder.listen(ctx, m.ClientAddress(), etcd)
	if err != nil {
		return nil, m.abortBoot(ctx, session, err)
	}
	return forwardingSession{session, session, stop}, nil
}

// plainDialer implements dialer for a host that is not a system container.
type plainDialer struct{ *agent.Host }

// EtcdRuns returns true, so that the forwarder never pauses longer than redialPause.
func (plainDialer) EtcdRuns() bool { return true }
