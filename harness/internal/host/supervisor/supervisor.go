package supervisor

import (
	"context"
	"fmt"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// Start starts etcd with flags, overridden by changes ("name=value"), and does not wait until it serves. A system container
// ignores flags in favor of its own configuration files, and keeps the changes until it reboots or Restore is called.
func Start(ctx context.Context, h harness.Host, flags []string, changes ...string) error {
	host, ok := h.(realhost.Host)
	if !ok {
		return h.Upload(ctx, harness.ManifestPath, 0o600, strings.NewReader(harness.Manifest(h.Name(), harness.ChangeFlags(flags, changes...))))
	}
	if err := Override(ctx, h, changes); err != nil {
		return err
	}
	return host.StartEtcd(ctx)
}

// Override changes the settings of each etcd that starts in a system container, until it reboots or Restore is called.
func Override(ctx context.Context, h harness.Host, changes []string) error {
	if len(changes) == 0 {
		return nil
	}
	return h.Upload(ctx, realhost.OverridesPath, 0o644, strings.NewReader(strings.Join(changes, "\n")+"\n"))
}

// Restore removes the overrides that Start left in a system container. It takes effect when etcd next starts.
func Restore(ctx context.Context, h harness.Host) error {
	return Run(ctx, h, "rm -f "+realhost.OverridesPath)
}

// Stop stops etcd as an operator would, and waits for it to exit. Outside system containers, it moves the manifest to /root.
func Stop(ctx context.Context, h harness.Host) error {
	if host, ok := h.(realhost.Host); ok {
		return host.StopEtcd(ctx)
	}
	if err := Run(ctx, h, "mkdir -p /root && mv "+harness.ManifestPath+" /root/etcd.yaml"); err != nil {
		return err
	}
	_, err := h.AwaitEtcd(ctx, "etcd has stopped", func(now harness.EtcdState) bool { return !now.Manifest && now.PID == 0 })
	return err
}

// Resume undoes Stop, and waits until etcd was started. It may have ended again.
func Resume(ctx context.Context, h harness.Host) (err error) {
	if host, ok := h.(realhost.Host); ok {
		err = host.StartEtcd(ctx)
	} else {
		err = Run(ctx, h, "mv /root/etcd.yaml "+harness.ManifestPath)
	}
	if err == nil {
		_, err = h.AwaitEtcd(ctx, "etcd was started", func(now harness.EtcdState) bool { return now.Starts > 0 })
	}
	return err
}

// Restart stops etcd gracefully and starts it again. It does not wait for the start.
func Restart(ctx context.Context, h harness.Host) error {
	host, ok := h.(realhost.Host)
	if !ok {
		return h.Signal(ctx, syscall.SIGTERM)
	}
	if err := host.StopEtcd(ctx); err != nil {
		return err
	}
	return host.StartEtcd(ctx)
}

// Revive makes sure that a killed etcd starts again, even if its systemd unit has Restart=no.
func Revive(ctx context.Context, h harness.Host) error {
	if host, ok := h.(realhost.Host); ok {
		return host.StartEtcd(ctx)
	}
	return nil
}

// Run runs a script on a host. An exit status other than 0 is an error.
func Run(ctx context.Context, h harness.Host, script string) error {
	out, err := h.Run(ctx, script)
	if err == nil && out.ExitCode != 0 {
		err = fmt.Errorf("%q exited with status %d: %s", script, out.ExitCode, out.Stderr)
	}
	return err
}
