//go:build linux

package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/eviction"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
)

// rootDir is the subdirectory of a host's directory that serves as its root file system.
const rootDir = "root"

// machine powers a chroot-based host on and off, and provides its addresses. It implements agent.Power.
type machine struct {
	name      string
	dir       string // holds root and agent.log
	programs  string // the shared directory from which programs are hard-linked
	fence     fence
	parent    *agent.Parent
	parts     harness.Faultable
	addressOf func(host string) (address string, ok bool) // looks up any host of the drill

	mu   sync.Mutex
	on   *running // nil: powered off
	gone bool
}

// running is the state of a machine from power-on to power-off.
type running struct {
	agent *os.Process
	// over is closed once the agent was reaped and nothing of the host runs.
	over chan struct{}
	err  error // why the host's processes could not be stopped; set before over is closed
}

// evictionLimit is how long a host's other processes may take to exit after its agent. Only processes stuck in the kernel
// survive SIGKILL for long.
const evictionLimit = 30 * time.Second

func (m *machine) PeerAddress() string {
	address, _ := m.addressOf(m.name)
	return address
}

func (m *machine) ClientAddress() string {
	return net.JoinHostPort(m.PeerAddress(), strconv.Itoa(harness.ClientPort))
}

func (m *machine) root() string { return filepath.Join(m.dir, rootDir) }
func (m *machine) log() string  { return filepath.Join(m.dir, "agent.log") }

// PowerOn starts the agent in the host's root directory, and returns a stream connected to its standard input and output. The
// agent exits when its input is closed.
func (m *machine) PowerOn(context.Context) (io.ReadWriteCloser, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.gone {
		return nil, harness.ErrHostGone
	}
	if m.on != nil && !m.on.isOver() {
		return nil, errors.New("the host is already powered on")
	}
	if err := installAgent(m.root(), m.programs); err != nil {
		return nil, fmt.Errorf("cannot install the agent: %w", err)
	}
	log, err := os.OpenFile(m.log(), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	session, theirs, err := newPipes()
	if err != nil {
		return nil, err
	}
	agent, err := m.startAgent(&os.ProcAttr{
		Dir:   "/",
		Env:   []string{"PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin", "HOME=/root"},
		Files: []*os.File{theirs.in, theirs.out, log},
		Sys:   m.fence.attr(m.root()),
	})
	// Close our copies of the agent's pipe ends, so that the session ends if the agent dies.
	err = errors.Join(err, theirs.Close())
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start the agent in %s: %w", m.root(), err), session.Close())
	}
	m.on = &running{agent: agent, over: make(chan struct{})}
	go m.watch(m.on)
	return session, nil
}

func (m *machine) startAgent(attr *os.ProcAttr) (*os.Process, error) {
	streams := len(attr.Files)
	err := m.addFaultSupport(attr)
	for _, f := range attr.Files[streams:] {
		defer f.Close()
	}
	if err != nil {
		return nil, err
	}
	return startFrom(m.parent, agentPath, []string{"firedrill", "agent", "stdio", m.name}, attr)
}

// watch reaps the agent and kills the host's remaining processes, unless a PID namespace does that. A host without an agent
// counts as powered off.
func (m *machine) watch(r *running) {
	defer close(r.over)
	r.err = crew.Surely(func() error { return m.reap(r.agent) })
}

func (m *machine) reap(agentProcess *os.Process) error {
	if _, err := agentProcess.Wait(); err != nil {
		return fmt.Errorf("wait for the agent to exit: %w", err)
	}
	if m.fence.pids {
		return nil // the kernel ended all others before it let the agent be reaped
	}
	ctx, cancel := context.WithTimeout(context.Background(), evictionLimit)
	defer cancel()
	_, err := eviction.End(ctx, chrootedIn(m.root()))
	return err
}

// startFrom is os.StartProcess on a thread that lives as long as the rack.
func startFrom(parent *agent.Parent, path string, argv []string, attr *os.ProcAttr) (p *os.Process, err error) {
	err = parent.Start(func() (err error) { p, err = os.StartProcess(path, argv, attr); return err })
	return p, err
}

func (r *running) isOver() bool {
	select {
	case <-r.over:
		return true
	default:
		return false
	}
}

// PowerOff kills all that runs on the host at once and returns when it is gone.
// A host that is off stays off.
func (m *machine) PowerOff(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.gone {
		return harness.ErrHostGone
	}
	return m.powerOff(ctx)
}

func (m *machine) powerOff(ctx context.Context) error {
	if m.on == nil {
		return nil
	}
	if !m.on.isOver() {
		if err := m.kill(ctx); err != nil {
			return err
		}
	}
	select {
	case <-m.on.over:
	case <-ctx.Done():
		return fmt.Errorf("wait for the killed agent (process %d) to exit: %w", m.on.agent.Pid, context.Cause(ctx))
	}
	err := m.on.err
	m.on = nil
	return err
}

func (m *machine) kill(ctx context.Context) error {
	if !m.fence.pids {
		// End opens a pidfd for every process before it kills any, so it also waits for processes that exit because their
		// parent died.
		if _, err := eviction.End(ctx, chrootedIn(m.root())); err != nil {
			return err
		}
	}
	if err := m.on.agent.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("kill the agent (process %d): %w", m.on.agent.Pid, err)
	}
	return nil
}

// Destroy powers the machine off and removes its disk.
func (m *machine) Destroy(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.gone {
		return nil
	}
	if err := m.powerOff(ctx); err != nil {
		return err
	}
	m.gone = true
	return owner.RemoveTree(m.dir)
}

// lastWords returns the last lines that the agent itself wrote, for errors.
func (m *machine) lastWords() string {
	text, err := os.ReadFile(m.log())
	if err != nil {
		return ""
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	return strings.Join(lines[max(0, len(lines)-5):], "\n")
}
