//go:build linux

package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/systemd"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// current returns the member's container and the unit that would start it. A missing container has an empty ID.
func (w *Watcher) current(ctx context.Context) (container, systemd.UnitState) {
	w.Settle(ctx)
	w.mu.Lock()
	defer w.mu.Unlock()
	c, _ := w.member()
	return c, w.unit
}

// StartEtcd starts etcd as a reboot would: unless a systemd unit recreates the container, the existing container starts with
// its old settings. StartEtcd does not wait until etcd is ready.
func (w *Watcher) StartEtcd(ctx context.Context) error {
	switch c, unit := w.current(ctx); {
	case unit.Name != "" && !unit.Exited && (c.ID == "" || unit.ProblemKind != harness.ProblemNotEnabled):
		return systemd.Start(ctx, unit.Name)
	case c.ID != "":
		return c.do(ctx, "start")
	case unit.Name != "":
		return errors.Join(systemd.Stop(ctx, unit.Name), systemd.Start(ctx, unit.Name))
	}
	start := exec.CommandContext(ctx, "/bin/bash", "-c", cmp.Or(w.declared.PartialStart, w.declared.Start))
	start.Env = append(start.Environ(), "HOME=/root") // before Dir is set, because Environ would then add PWD
	start.Dir = "/"
	if out, err := start.CombinedOutput(); err != nil {
		return startError(w.declared, err, string(out), readContainers())
	}
	return nil
}

// startError describes the failure of the user's start command.
func startError(c *layout.Container, err error, output string, containers []container) error {
	err = fmt.Errorf("start the containers of %s: %w: %s", c.Source, err, password.Quote(words.LastLine(output)))
	if slices.ContainsFunc(containers, func(c container) bool { return c.State.Running && c.State.Health.Status == "unhealthy" }) {
		return err // the drill names the health check
	}
	if c.PartialStart != "" {
		return hint.Add(err, "only Compose's `up` ran, because a service cannot start; pass --dry-run to see which service")
	}
	return hint.Add(err, "the command runs as written; if some of its steps need the network, remove them from the copy")
}

// StopEtcd stops the unit, the container and any other etcd, and waits until they have ended.
func (w *Watcher) StopEtcd(ctx context.Context) error {
	if w.config.Unit != "" {
		if err := systemd.Stop(ctx, w.config.Unit); err != nil {
			return err
		}
	}
	return wait.Until(ctx, processPoll, "etcd has exited", func(ctx context.Context) (bool, string) {
		if c, _ := w.current(ctx); c.State.Running {
			if err := c.do(ctx, "stop"); err != nil {
				return false, err.Error()
			}
			return false, c.String() + " is running"
		}
		return w.Signal(ctx, syscall.SIGTERM) != nil, "etcd is running outside its container"
	})
}
