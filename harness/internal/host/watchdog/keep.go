package watchdog

import (
	"context"
	"errors"
	"os"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// keptPath is an empty file on a host that must outlive the harness. Unlike a message to the agent, it survives a reboot.
const keptPath = "/.firedrill-kept"

// Keep lets a host run on without the harness. It does nothing if the host does not run.
func Keep(ctx context.Context, h harness.Host) error {
	err := h.Upload(ctx, keptPath, 0o600, strings.NewReader(""))
	if errors.Is(err, harness.ErrHostOff) || errors.Is(err, harness.ErrHostGone) || errors.Is(err, harness.ErrAgentLost) {
		return nil
	}
	return err
}

// IsKept reports whether Keep was called for the host on which this process runs.
func IsKept() bool {
	_, err := os.Stat(keptPath)
	return err == nil
}
