//go:build linux

package container

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/hardware"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// etcdPort is the port that a host publishes.
var etcdPort = network.MustParsePort(strconv.Itoa(harness.ClientPort) + "/tcp")

// diskPath is where a host's volume is mounted.
const diskPath = "/var"

// place holds the IP address and the published port that are assigned to a host name.
type place struct {
	address netip.Addr
	port    *port.Port
}

// machine is one host's container. It implements agent.Power.
type machine struct {
	engine      *engine
	name        string // container name
	id          string
	place       func() place
	attach      []string      // the command that relays to the agent
	agentOnDisk bool          // a runbook can remove the agent binary
	direct      *directSocket // nil: the container has none

	mu     sync.Mutex
	booted bool // it has booted before, so its files may have been modified
	gone   bool
}

// request describes a container to create, either a plain host or a system container.
type request struct {
	testcontainers.ContainerRequest
	attach      []string // the command that relays to the agent
	agentOnDisk bool     // a runbook can remove the agent
	emptyDisk   bool     // the volume gets no copy of the image's /var
	settings    string   // system containers only: a hash of the configuration, excluding setup
	setup       string   // system containers only: the content of realhost.SetupPath
}

// plainRequest describes a host whose first process is the agent.
func (k *rack) plainRequest(spec harness.HostSpec, at place) request {
	published := network.PortBinding{HostIP: loopback, HostPort: strconv.Itoa(at.port.Number)}
	if k.private {
		// The forwarder listens on the reserved port. Docker ignores this binding on an isolated network, but without it
		// testcontainers-go would publish the image's ports on all addresses.
		published.HostPort = ""
	}
	return request{attach: []string{agentPath, "agent", "attach", socketPath}, agentOnDisk: true,
		Image: k.runtime.image, Entrypoint: []string{agentPath, "agent", "socket", socketPath, spec.Name},
		ExposedPorts: []string{etcdPort.String()},
		ConfigModifier: func(c *container.Config) {
			c.Hostname = spec.Name
			c.Env = faultableEnv(spec.Faultable)
		},
		HostConfigModifier: func(h *container.HostConfig) {
			h.Init = new(true) // reaps the orphaned processes of scripts
			h.PortBindings = network.PortMap{etcdPort: {published}}
			allowFaults(h, spec.Faultable)
		}}
}

// create makes a host's container, at an address of the engine's network, and does not start it.
func (k *rack) create(ctx context.Context, host string, address netip.Addr, kind request) (*machine, error) {
	name := k.containerName(host)
	r := kind.ContainerRequest
	r.Name = name
	r.Labels = k.labels()
	r.ConfigModifier = func(c *container.Config) {
		c.User = "0:0"
		c.WorkingDir = "/"
		// Disable the image's health check, which would run at unpredictable times during a drill.
		c.Healthcheck = &container.HealthConfig{Test: []string{"NONE"}}
		kind.ConfigModifier(c)
	}
	r.HostConfigModifier = func(h *container.HostConfig) {
		// Put /var, which holds etcd's data and log, on a volume. In the container's layer, every write would pass through the
		// engine's storage driver, which may be a FUSE process. The volume is removed with the container.
		h.Mounts = []mount.Mount{{Type: mount.TypeVolume, Target: diskPath, VolumeOptions: &mount.VolumeOptions{NoCopy: kind.emptyDisk, Labels: k.labels()}}}
		h.NetworkMode = container.NetworkMode(k.network)
		kind.HostConfigModifier(h)
	}
	r.EndpointSettingsModifier = func(networks map[string]*network.EndpointSettings) {
		networks[k.network] = &network.EndpointSettings{IPAMConfig: &network.EndpointIPAMConfig{IPv4Address: address}}
	}
	making, cancel := creationContext(ctx)
	defer cancel()
	made, err := k.runtime.engine.provider.CreateContainer(making, r)
	if err != nil {
		// There may be a container although there is an error.
		return nil, errors.Join(fmt.Errorf("create the container %s: %w", name, err), k.runtime.engine.removeContainer(making, name))
	}
	hardware.AddContainer(made.GetContainerID())
	return &machine{engine: k.runtime.engine, name: name, id: made.GetContainerID(), place: k.placeOf(host), attach: kind.attach, agentOnDisk: kind.agentOnDisk}, nil
}

// placeOf returns a function that returns the present place of a host.
func (k *rack) placeOf(host string) func() place {
	return func() place {
		now, _ := k.hosts.Place(host)
		return now
	}
}

func (m *machine) PeerAddress() string { return m.place().address.String() }

func (m *machine) ClientAddress() string {
	return net.JoinHostPort(loopback.String(), strconv.Itoa(m.place().port.Number))
}

// PowerOn starts the container and attaches to its agent. If a runbook has removed the agent binary, PowerOn reinstalls it
// first.
func (m *machine) PowerOn(ctx context.Context) (io.ReadWriteCloser, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.gone {
		return nil, harness.ErrHostGone
	}
	// Check in advance, because attaching to an exec succeeds even if its program cannot run.
	if m.booted && m.agentOnDisk && m.lacksAgent(ctx) {
		if err := m.engine.putAgent(ctx, m.id); err != nil {
			return nil, err
		}
	}
	m.booted = true
	return m.boot(ctx)
}

func (m *machine) boot(ctx context.Context) (io.ReadWriteCloser, error) {
	err := m.start(ctx)
	if isPortTaken(err) {
		// Some engines cannot bind the port while it is reserved, so release the reservation and retry.
		err = errors.Join(m.place().port.Release(), m.start(ctx))
	}
	if isPortTaken(err) {
		return nil, hint.Add(err, "another program is using this host's port, 127.0.0.1:%d: find the program with ss -ltnp, and stop it", m.place().port.Number)
	}
	if err != nil {
		return nil, err
	}
	s, err := m.callAgent(ctx, m.attach)
	if err != nil {
		if words := m.lastWords(ctx); words != "" {
			err = fmt.Errorf("%w\nthe agent's last output:\n%s", err, words)
		}
		off, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupLimit)
		defer cancel()
		return nil, errors.Join(err, m.powerOff(off))
	}
	return s, nil
}

// cleanupLimit bounds the powering off of a machine that did not come up.
const cleanupLimit = 10 * time.Second

func (m *machine) start(ctx context.Context) error {
	if _, err := m.engine.api.ContainerStart(ctx, m.id, client.ContainerStartOptions{}); err != nil {
		return fmt.Errorf("start the container %s: %w", m.name, err)
	}
	return nil
}

func isPortTaken(err error) bool {
	return err != nil && (strings.Contains(err.Error(), "address already in use") || strings.Contains(err.Error(), "port is already allocated"))
}

// lacksAgent reports whether the agent on the disk is not the one that we put there.
func (m *machine) lacksAgent(ctx context.Context) bool {
	ours, err := os.Stat(ownExecutable)
	if err != nil {
		return false
	}
	theirs, err := m.engine.api.ContainerStatPath(ctx, m.id, client.ContainerStatPathOptions{Path: agentPath})
	if errdefs.IsNotFound(err) {
		return true
	}
	if err != nil {
		// Any error but a cancellation counts as missing, because engines do not report every broken path as "not found".
		return ctx.Err() == nil
	}
	return !theirs.Stat.Mode.IsRegular() || theirs.Stat.Size != ours.Size()
}

// PowerOff kills the container and waits until it has exited. It does nothing if the host is already off.
func (m *machine) PowerOff(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.gone {
		return harness.ErrHostGone
	}
	return m.powerOff(ctx)
}

func (m *machine) powerOff(ctx context.Context) error {
	_, err := m.engine.api.ContainerKill(ctx, m.id, client.ContainerKillOptions{Signal: "SIGKILL"})
	if err != nil && !errdefs.IsConflict(err) { // a conflict means that the container is not running
		return fmt.Errorf("kill the container %s: %w", m.name, err)
	}
	return m.awaitEnd(ctx)
}

func (m *machine) awaitEnd(ctx context.Context) error {
	wait := m.engine.api.ContainerWait(ctx, m.id, client.ContainerWaitOptions{Condition: container.WaitConditionNotRunning})
	select {
	case <-wait.Result:
		return nil
	case err := <-wait.Error:
		return fmt.Errorf("wait for the container %s to exit: %w", m.name, err)
	}
}

// Destroy removes the container, its disk and its volumes.
func (m *machine) Destroy(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.gone {
		return nil
	}
	if err := m.engine.removeContainer(ctx, m.id); err != nil {
		return fmt.Errorf("remove the container %s: %w", m.name, err)
	}
	m.gone = true
	return nil
}

// lastWords returns the last lines of the container's standard error, for use in error messages.
func (m *machine) lastWords(ctx context.Context) string {
	logs, err := m.engine.api.ContainerLogs(ctx, m.id, client.ContainerLogsOptions{ShowStderr: true, Tail: "5"})
	if err != nil {
		return ""
	}
	defer logs.Close()
	var words bounded
	_, _ = stdcopy.StdCopy(&words, &words, logs)
	return string(bytes.TrimSpace(words.Bytes()))
}
