//go:build linux

package container

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"sync/atomic"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// realMachine implements realhost.Power for a system container. Its network is isolated, so clients reach etcd through a
// forwarder.
type realMachine struct {
	*machine
	member    layout.Member
	host      atomic.Pointer[realhost.Host] // nil: its agent has not answered yet
	forwarder *forwarder

	hasUserNamespace bool
	settings         string     // a hash of the container's configuration, excluding setup
	setup            string     // the first-boot setup: the content of realhost.SetupPath
	vacancies        *vacancies // the rack's pool of reusable containers
}

var _ realhost.Power = (*realMachine)(nil)

func (m *realMachine) Booted(h realhost.Host) {
	m.host.Store(&h)
	m.forwarder.connect(h)
}

// PowerOn boots the machine, and forwards client connections until the session is closed.
func (m *realMachine) PowerOn(ctx context.Context) (io.ReadWriteCloser, error) {
	etcd, err := url.Parse(m.member.At(m.place().address).DialURL())
	if err != nil {
		return nil, err
	}
	s, err := m.machine.PowerOn(ctx)
	if err != nil {
		return nil, err
	}

	fromAgent, err := m.awaitAgent(ctx, s)
	if err != nil {
		return nil, m.abortBoot(ctx, s, err)
	}
	stop, err := m.forwarder.listen(ctx, m.ClientAddress(), etcd.Host)
	if err != nil {
		return nil, m.abortBoot(ctx, s, err)
	}
	return forwardingSession{fromAgent, s, stop}, nil
}

// awaitAgent waits for the agent's first byte, and returns a reader for all of its output. If the boot fails, the error
// includes the reason.
func (m *realMachine) awaitAgent(ctx context.Context, s io.ReadCloser) (io.Reader, error) {
	defer context.AfterFunc(ctx, func() { _ = s.Close() })()
	fromAgent := bufio.NewReader(s)
	_, err := fromAgent.Peek(1)
	if err != nil {
		_ = wait.Within(ctx, cleanupLimit, m.awaitEnd) // the socket may close before the engine has logged the last output
		err = fmt.Errorf("the boot failed: %s", cmp.Or(m.lastWords(ctx), err.Error()))
		if m.hasUserNamespace {
			err = hint.Add(err, "try --no-user-namespace")
		}
	}
	return fromAgent, preferCause(ctx, err)
}
