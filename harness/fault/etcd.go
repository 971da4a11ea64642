package fault

import (
	"context"
	"fmt"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
)

// KillEtcd ends the etcd process with SIGKILL. The host's supervisor then restarts it.
type KillEtcd struct{ Who harness.Selector }

func (f KillEtcd) String() string { return fmt.Sprintf("kill etcd on %s", f.Who.Words()) }

// Inject kills etcd and waits for its exit.
func (f KillEtcd) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, kill)
}

func kill(ctx context.Context, h harness.Host) error {
	before, err := h.Etcd(ctx)
	if err != nil {
		return err
	}
	if err := h.Signal(ctx, syscall.SIGKILL); err != nil {
		return err
	}
	_, err = h.AwaitEtcd(ctx, "the killed etcd is gone", func(now harness.EtcdState) bool { return now.Exits > before.Exits })
	return err
}

// PauseEtcd stops the etcd process with SIGSTOP: it keeps its sockets and its memory, but does not answer.
type PauseEtcd struct{ Who harness.Selector }

func (f PauseEtcd) String() string { return fmt.Sprintf("pause etcd on %s", f.Who.Words()) }

// Inject pauses etcd and waits until it is seen stopped.
func (f PauseEtcd) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, func(ctx context.Context, h harness.Host) error {
		if err := h.Signal(ctx, syscall.SIGSTOP); err != nil {
			return err
		}
		_, err := h.AwaitEtcd(ctx, "etcd is paused", func(now harness.EtcdState) bool { return now.Paused })
		return err
	})
}

// StopEtcd stops etcd as an operator does: by moving its manifest to /root/etcd.yaml, or through a system container's
// supervisor. The data directory is kept.
type StopEtcd struct{ Who harness.Selector }

func (f StopEtcd) String() string { return fmt.Sprintf("stop etcd on %s", f.Who.Words()) }

// Inject stops etcd and waits until it has ended.
func (f StopEtcd) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Who, supervisor.Stop)
}

// StrandMember adds a voter that never connects: the host asks its etcd to add a member at an unused address. A cluster
// of one has no quorum after that.
type StrandMember struct {
	Through harness.Selector // the host on which `etcdctl member add` runs
	Name    string           // the new member's name
}

func (f StrandMember) String() string {
	return fmt.Sprintf("add member %s through %s, and let it crash before it connects", f.Name, f.Through)
}

// strandedPort is where the member that crashed would have listened.
const strandedPort = 12380

// Inject adds the member.
func (f StrandMember) Inject(ctx context.Context, s harness.Strike) ([]string, error) {
	return onEachHost(ctx, s, f, f.Through, func(ctx context.Context, h harness.Host) error {
		tool, err := s.Render("{{etcdctl name}}", h.Name())
		if err != nil {
			return err
		}
		return supervisor.Run(ctx, h, fmt.Sprintf("%s member add %s --peer-urls=http://%s:%d", tool, f.Name, h.PeerAddress(), strandedPort))
	})
}
