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

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
)

// realMachine is the power and the place of a real host. Its network is closed, so clients reach etcd through a forwarder.
type realMachine struct {
	*machine
	member    layout.Member
	host      atomic.Pointer[realhost.Host] // nil: its agent has not answered yet
	forwarder *forwarder

	hasUserNamespace bool
	settings         string     // see request
	setup            string     // likewise
	vacancies        *vacancies // of its rack
}

var _ realhost.Power = (*realMachine)(nil)

func (m *realMachine) Booted(h realhost.Host) {
	m.host.Store(&h)
	m.forwarder.connect(h)
}

// PowerOn boots the machine, and takes clients until the session is closed.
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

// awaitAgent waits until the agent speaks, and returns all that it sends. If the boot fails, it returns the reason.
func (m *realMachine) awaitAgent(ctx context.Context, s io.ReadCloser) (io.Reader, error) {
	defer context.AfterFunc(ctx, func() { _ = s.Close() })()
	fromAgent := bufio.NewReader(s)
	_, err := fromAgent.Peek(1)
	if err != nil {
		_ = wait.Within(ctx, cleanupLimit, m.awaitEnd) // a direct socket closes before the engine has the container's last words
		err = fmt.Errorf("the boot failed: %s", cmp.Or(m.lastWords(ctx), err.Error()))
		if m.hasUserNamespace {
			err = hint.Add(err, "try --no-user-namespace")
		}
	}
	return fromAgent, because(ctx, err)
}
