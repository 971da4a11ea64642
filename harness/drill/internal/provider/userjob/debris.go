package userjob

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/datedname"
)

// debris is a dated file or directory that a failed run has left.
type debris struct {
	place   place
	name    datedname.Name
	content string
}

// maxDebris is the size of the largest leftover file whose content is copied to simulate more failed runs.
const maxDebris = 64 << 10

// findDebris returns the dated files and empty directories that have appeared since the last scene was arranged.
func (h *history) findDebris(ctx context.Context, s scene, before []file, seen outage) (found []debris, err error) {
	ended := time.Now()
	places := map[place]bool{}
	for _, f := range h.catalog.files {
		places[f.place()] = true
		if f.isUsable() || slices.Contains(before, f) || h.isFromScene(f, s) {
			continue
		}
		if seen.killedClient && strings.HasSuffix(f.path, ".part") {
			continue // etcdctl removes this file when it fails, unless the drill has killed it (Save in etcd's client/v3/snapshot)
		}
		name := datedname.Find(f.relativePath(), h.now, ended, h.zones...)
		if !name.IsDated() {
			continue
		}
		var content strings.Builder
		if f.content.size > maxDebris {
			content.WriteString(placeholderText)
		} else if err := backupfiles.Read(ctx, f.machine, f.path, &content); err != nil {
			return nil, err
		}
		found = append(found, debris{f.place(), name, content.String()})
	}

	for p := range places {
		dirs, err := h.emptyDirs(ctx, p)
		if err != nil {
			return nil, err
		}
		for _, dir := range dirs {
			if name := datedname.Find(dir, h.now, ended, h.zones...); name.IsDated() {
				found = append(found, debris{place: p, name: name})
			}
		}
	}
	return found, nil
}

// lastingDebris returns the debris of a scene that the next run did not remove. Only such debris accumulates.
func (h *history) lastingDebris(ctx context.Context, s scene) (lasting []debris, err error) {
	for _, d := range s.debris {
		dirs, err := h.emptyDirs(ctx, d.place)
		if err != nil {
			return nil, err
		}
		if h.has(d.place, d.name, 1) || slices.Contains(dirs, d.name.At(h.timeOf(1))) {
			lasting = append(lasting, d)
		}
	}
	return lasting, nil
}

func (h *history) emptyDirs(ctx context.Context, p place) (all []string, err error) {
	err = h.catalog.onEachMachine(ctx, p, func(machine harness.Host) error {
		dirs, err := backupfiles.EmptyDirs(ctx, machine, p.location)
		all = append(all, dirs...)
		return err
	})
	return all, err
}
