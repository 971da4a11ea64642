package debianhosts

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// checksums has the checksum of each file that is not empty, by path. They are derived from keys, so they stay out of the evidence.
type checksums map[string]string

func checksumsOn(ctx context.Context, h harness.Host, files []string) (checksums, error) {
	const list = `for file; do if [ -f "$file" ] && [ -s "$file" ]; then sha256sum "$file" || exit; fi; done`
	out, err := output(ctx, h, append([]string{"/bin/sh", "-c", list, "sh"}, files...)...)
	sums := checksums{}
	for line := range strings.SplitSeq(out, "\n") {
		if sum, file, ok := strings.Cut(line, "  "); ok {
			sums[file] = sum
		}
	}
	return sums, err
}

// rememberKubernetesFiles takes the checksums of the files that the loss of every host will destroy.
func (p *Provider) rememberKubernetesFiles(ctx context.Context) error {
	if !layout.LosesKubernetesFiles(p.layout) {
		return nil
	}
	return onEach(ctx, p.site.Hosts.Present(), func(ctx context.Context, h harness.Host) error {
		sums, err := checksumsOn(ctx, h, layout.KubernetesFiles(p.layoutOf(h.Name())))
		if err != nil {
			return fmt.Errorf("read the files of Kubernetes on %s: %w", h.Name(), err)
		}
		p.kubernetesFiles.Store(h.Name(), sums)
		return nil
	})
}

// unrestoredKubernetesFiles returns the files of Kubernetes that are among the missing ones of a new machine, or have come back
// empty, or with another key. isKnown is false if they could not be compared.
func (p *Provider) unrestoredKubernetesFiles(ctx context.Context, h harness.Host, missing []string) (files []string, isKnown bool) {
	m := p.layoutOf(h.Name())
	files = layout.KubernetesFiles(m)
	if len(files) == 0 {
		return nil, true
	}
	stored, _ := p.kubernetesFiles.Load(p.layout.Predecessor(h.Name()))
	before, wasRead := stored.(checksums)
	now, err := checksumsOn(ctx, h, files)
	if !wasRead || err != nil {
		return nil, false
	}

	irreplaceable := layout.IrreplaceableFiles(m)
	return slices.DeleteFunc(files, func(file string) bool {
		isReplaced := now[file] != before[file] && slices.Contains(irreplaceable, file)
		isLost := before[file] != "" && (now[file] == "" || isReplaced)
		return !isLost && !slices.Contains(missing, file)
	}), true
}
