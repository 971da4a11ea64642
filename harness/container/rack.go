//go:build linux

package container

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// rack holds the network and the hosts of one drill. It implements harness.Rack.
type rack struct {
	runtime *Runtime
	base    string // base directory of the drill's lock
	drill   string
	owner   *owner.Owner
	network string // network name
	subnet  netip.Prefix
	private bool // only the current user may reach the hosts; set by BuildPrivate

	hosts agent.Hosts[place]
}

func newRack(ctx context.Context, r *Runtime, drill string, closed bool) (_ *rack, err error) {
	base, err := owner.Base("")
	if err != nil {
		return nil, err
	}
	free, err := freeSubnets()
	if err != nil {
		return nil, err
	}
	own, err := owner.Claim(base, drill)
	if err != nil {
		return nil, err
	}
	k := &rack{
		runtime: r, base: base, drill: drill, owner: own, network: ourName(drill),
	}
	if k.subnet, err = r.engine.createNetwork(ctx, k.network, k.labels(), free, closed); err != nil {
		// The network may have been created despite the error.
		clean, cancel := cleanupContext(ctx)
		defer cancel()
		return nil, errors.Join(err, r.engine.removeNetwork(clean, k.network), own.Release(false))
	}
	return k, nil
}

// withoutHosts returns an empty rack that takes over the network and the lock.
func (k *rack) withoutHosts() *rack {
	return &rack{runtime: k.runtime, base: k.base, drill: k.drill, owner: k.owner, network: k.network, subnet: k.subnet}
}

func (k *rack) labels() map[string]string { return labels(k.base, k.drill) }

func (k *rack) containerName(host string) string { return k.network + "-" + host }

// Provision creates a host's container, starts it and connects to its agent.
func (k *rack) Provision(ctx context.Context, spec harness.HostSpec) (harness.Host, error) {
	return k.hosts.Provision(ctx, spec, k.findPlace, func(at place) (*agent.Host, error) { return k.build(ctx, spec, at) })
}

func (k *rack) build(ctx context.Context, spec harness.HostSpec, at place) (*agent.Host, error) {
	if err := Supports(spec.Faultable); err != nil {
		return nil, err
	}
	m, err := k.create(ctx, spec.Name, at.address, k.plainRequest(spec, at))
	if err != nil {
		return nil, err
	}
	if k.private {
		return k.bringUpPrivate(ctx, spec, m)
	}
	return bringUp(ctx, spec, m, createStandardDirs)
}

// bringUp powers a new machine on and calls finish. If either fails, it destroys the machine.
func bringUp(ctx context.Context, spec harness.HostSpec, m agent.Power, finish func(context.Context, *agent.Host) error) (*agent.Host, error) {
	host, err := agent.NewHost(ctx, spec, m)
	if err == nil {
		err = finish(ctx, host)
	}
	if err != nil {
		clean, cancel := cleanupContext(ctx)
		defer cancel()
		if host != nil {
			return nil, errors.Join(err, host.Destroy(clean))
		}
		return nil, errors.Join(err, m.Destroy(clean))
	}
	return host, nil
}

// createStandardDirs creates the directories that every host needs, since the image may lack them.
func createStandardDirs(ctx context.Context, host *agent.Host) error {
	out, err := host.Run(ctx, "mkdir -p /etc/kubernetes/manifests /root /run /tmp /var/lib /var/log")
	if err == nil && out.ExitCode != 0 {
		err = fmt.Errorf("create the host's directories: status %d: %s", out.ExitCode, out.Stderr)
	}
	return err
}

// findPlace allocates the subnet's next address and a local port.
func (k *rack) findPlace(taken int) (place, error) {
	address, err := k.nextAddress(taken)
	if err != nil {
		return place{}, err
	}
	p, err := port.Reserve()
	return place{address: address, port: p}, err
}

func (k *rack) nextAddress(taken int) (netip.Addr, error) {
	if taken == maxHosts {
		return netip.Addr{}, fmt.Errorf("no free address is left in %s", k.subnet)
	}
	return nth(k.subnet, 2+taken), nil
}

// HowToEnter returns instructions for running etcdctl on a host that was kept running after the drill.
func (k *rack) HowToEnter(host string) string {
	at, ok := k.hosts.Place(host)
	if !ok {
		return "there is no host " + host
	}

	name := k.containerName(host)
	tools := fmt.Sprintf("run etcdctl with: docker exec %s etcdctl --endpoints=http(s)://%s:%d member list", name, at.address, harness.ClientPort)
	if k.private { // its forwarder ends with this process
		return fmt.Sprintf("its container is %s; %s", name, tools)
	}
	return fmt.Sprintf("its container is %s; its etcd is at http(s)://127.0.0.1:%d; %s", name, at.port.Number, tools)
}

// closeLimit is the timeout for cleanup. It is sized for Close, the slowest case, which may have to remove tens of GiB.
const closeLimit = 3 * time.Minute

// cleanupContext returns a context for cleanup that ignores the cancellation of ctx.
func cleanupContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), closeLimit)
}

// Close removes the hosts and the rack's other resources, even if ctx is done, because an interrupted drill must also clean up.
// If keep is true, the containers keep running until `firedrill clean` removes them.
func (k *rack) Close(ctx context.Context, keep bool) error {
	ctx, cancel := cleanupContext(ctx)
	defer cancel()
	again, err := k.closeHosts(ctx, keep)
	if again {
		return nil
	}
	return k.closeError(errors.Join(err, k.release(ctx, keep)))
}

// closeHosts destroys the hosts unless they are kept, and releases their ports. again is true if it was called before.
func (k *rack) closeHosts(ctx context.Context, keep bool) (again bool, err error) {
	places, again, err := k.hosts.Close(func(h *agent.Host) error {
		if keep {
			return watchdog.Keep(ctx, h)
		}
		return h.Destroy(ctx)
	})
	for _, at := range places {
		err = errors.Join(err, at.port.Release())
	}
	return again, err
}

// release removes the network and the sockets unless they are kept, and releases the lock.
func (k *rack) release(ctx context.Context, keep bool) (err error) {
	if !keep {
		err = errors.Join(k.runtime.engine.removeNetwork(ctx, k.network), owner.RemoveTree(socketsDir(k.owner)))
	}
	return errors.Join(err, k.owner.Release(keep))
}

func (k *rack) closeError(err error) error {
	if err == nil {
		return nil
	}
	return hint.Add(fmt.Errorf("tear down the hosts of drill %s: %w", k.drill, err), "run firedrill clean to remove the leftovers")
}
