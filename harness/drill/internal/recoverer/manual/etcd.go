package manual

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

// exec runs one command on a host.
func (a HostAPI) exec(ctx context.Context, h harness.Host, argv []string, s harness.Streams) (int, error) {
	code, err := h.Exec(ctx, argv, s)
	if now, err := h.Etcd(ctx); err == nil && !now.Manifest {
		a.recovery.stops(h.Name())
	}
	return code, err
}

// start writes a host's manifest and waits until the agent has started etcd by it.
func (a HostAPI) start(ctx context.Context, h harness.Host, dashed []string) error {
	flags := make([]string, len(dashed))
	for i, flag := range dashed {
		flags[i] = strings.TrimPrefix(flag, "--")
	}
	born, ok := a.site.Hosts.Flags(h.Name())
	if !ok {
		return fmt.Errorf("%w: start etcd on %s: it was never given any flags", site.ErrMistake, h.Name())
	}
	manifest := harness.ChangedManifest(born, flags...)
	was, err := h.Etcd(ctx)
	if err != nil {
		return err
	}
	var old strings.Builder
	err = h.Download(ctx, harness.ManifestPath, &old)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	same := err == nil && old.String() == manifest && was.PID != 0
	if err := h.Upload(ctx, harness.ManifestPath, 0o600, strings.NewReader(manifest)); err != nil {
		return err
	}
	if same {
		return a.recovery.starts(ctx, h.Name())
	}
	_, err = h.AwaitEtcd(ctx, "the start of etcd", func(s harness.EtcdState) bool { return s.Starts > was.Starts })
	return err // clients hear of it by watch
}

// stop removes a host's manifest and waits until etcd has ended.
func (a HostAPI) stop(ctx context.Context, h harness.Host) error {
	out, err := h.Run(ctx, "rm -f "+harness.ManifestPath)
	if err == nil && out.ExitCode != 0 {
		err = fmt.Errorf("%w: remove the manifest of %s: %s", site.ErrMistake, h.Name(), strings.TrimSpace(out.Stderr))
	}
	if err != nil {
		return err
	}
	a.recovery.stops(h.Name())
	_, err = h.AwaitEtcd(ctx, "the end of etcd", func(s harness.EtcdState) bool { return s.PID == 0 && !s.Manifest })
	return err
}
