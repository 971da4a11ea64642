package debianhosts

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// mountPointsOf returns those mount points of the user's node that a host has.
func (p *Provider) mountPointsOf(ctx context.Context, h harness.Host) ([]string, error) {
	wanted := p.layoutOf(h.Name()).MountPaths()
	if wanted == nil {
		return nil, nil
	}
	var script strings.Builder
	for _, dir := range wanted {
		fmt.Fprintf(&script, "if /usr/bin/mountpoint -q %[1]s; then echo %[1]s; fi\n", words.Quote(dir))
	}
	out, err := h.Run(ctx, script.String())
	return strings.FieldsFunc(out.Stdout, func(c rune) bool { return c == '\n' }), err
}

// confirmMountPoints says which mount points of the user's node a host lacks.
func (p *Provider) confirmMountPoints(ctx context.Context, h harness.Host) error {
	mounted, err := p.mountPointsOf(ctx, h)
	if err != nil {
		return fmt.Errorf("list the mount points of %s: %w", h.Name(), err)
	}
	for _, dir := range p.layoutOf(h.Name()).MountPaths() {
		if !slices.Contains(mounted, dir) {
			p.site.Recorder.Say(harness.WarningEvent, h.Name(), "%s is a mount point on your nodes, but not in this drill", dir)
			p.site.Recorder.AddAssumption("an ordinary directory at %s, which is a mount point on your nodes", dir)
		}
	}
	return nil
}
