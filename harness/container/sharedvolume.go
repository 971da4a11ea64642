//go:build linux

package container

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"
)

// sharedVolume is a volume that the containers of all drills mount read-only. It is used instead of an image layer, because a
// volume needs no commit and reads bypass the storage driver.
type sharedVolume struct {
	name string // has a hash of the volume's inputs
	dir  string // where containers mount it
}

// receipt returns the name of an empty marker volume that exists once v is fully populated. A marker is needed because volumes
// cannot be renamed or relabelled.
func (v sharedVolume) receipt() string { return v.name + "-filled" }

func sharedLabels() map[string]string { return map[string]string{imageLabel: "shared"} }

func (v sharedVolume) mountReadOnly(h *container.HostConfig) { v.mount(h, true) }
func (v sharedVolume) mountWritable(h *container.HostConfig) { v.mount(h, false) }

func (v sharedVolume) mount(h *container.HostConfig, readOnly bool) {
	h.Mounts = append(h.Mounts, mount.Mount{
		Type: mount.TypeVolume, Source: v.name, Target: v.dir, ReadOnly: readOnly,
		VolumeOptions: &mount.VolumeOptions{NoCopy: true, Labels: sharedLabels()},
	})
}

// isFilled reports whether the engine has the volume with all its files, and protects it from pruneVolumes.
func (e *engine) isFilled(ctx context.Context, v sharedVolume) (bool, error) {
	holdImage(v.name)
	holdImage(v.receipt())
	_, err := e.api.VolumeInspect(ctx, v.name, client.VolumeInspectOptions{})
	exists := err == nil
	switch {
	case exists:
		_, err = e.api.VolumeInspect(ctx, v.receipt(), client.VolumeInspectOptions{})
	case errdefs.IsNotFound(err): // remove a stale marker, which would make a new volume look populated
		_, err = e.api.VolumeRemove(ctx, v.receipt(), client.VolumeRemoveOptions{})
	}
	if err != nil && !errdefs.IsNotFound(err) {
		return false, fmt.Errorf("look for the volume %s: %w", v.name, err)
	}
	return exists && err == nil, nil
}

// fillTimeout is the timeout for populating a volume, including any wait for another drill that is populating it.
const fillTimeout = 10 * time.Minute

// ensureFilled creates a volume and calls fill, unless the volume is filled. Another drill may fill it at the same time, or
// may have been killed halfway.
func (e *engine) ensureFilled(ctx context.Context, v sharedVolume, fill func(context.Context) error) error {
	if filled, err := e.isFilled(ctx, v); filled || err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, fillTimeout, fmt.Errorf("the volume %s was not populated within %v", v.name, fillTimeout))
	defer cancel()
	if err := e.createShared(ctx, v.name); err != nil {
		return err
	}
	if err := fill(ctx); err != nil {
		return preferCause(ctx, err)
	}
	return e.createShared(ctx, v.receipt())
}

func (e *engine) createShared(ctx context.Context, name string) error {
	if _, err := e.api.VolumeCreate(ctx, client.VolumeCreateOptions{Name: name, Labels: sharedLabels()}); err != nil {
		return fmt.Errorf("create the volume %s: %w", name, err)
	}
	return nil
}

// runToEnd starts a container, and returns its output as an error if it fails.
func (e *engine) runToEnd(ctx context.Context, id string) error {
	var complaint bounded
	code, err := e.runAttached(ctx, id, &complaint)
	if err != nil || code == 0 {
		return preferCause(ctx, err)
	}
	if said := strings.TrimSpace(unprintable.ReplaceAllString(complaint.String(), " ")); said != "" {
		return errors.New(said)
	}
	return fmt.Errorf("exit status %d", code)
}

// pruneVolumes removes the volumes with a label by the rules of pruneImages, and returns their names.
func (e *engine) pruneVolumes(ctx context.Context, label string, age time.Duration) ([]string, error) {
	volumes, err := e.api.VolumeList(ctx, client.VolumeListOptions{Filters: client.Filters{}.Add("label", label)})
	if err != nil {
		return nil, fmt.Errorf("list firedrill's volumes: %w", err)
	}
	var removed []string
	var errs []error
	for _, v := range volumes.Items {
		if created, err := time.Parse(time.RFC3339, v.CreatedAt); err == nil && time.Since(created) < age {
			continue
		}
		gone, err := ifUnused(v.Name, age, func() error {
			// Remove the marker first, because mounting a removed volume recreates it empty.
			_, err := e.api.VolumeRemove(ctx, sharedVolume{name: v.Name}.receipt(), client.VolumeRemoveOptions{})
			if err == nil || errdefs.IsNotFound(err) {
				_, err = e.api.VolumeRemove(ctx, v.Name, client.VolumeRemoveOptions{})
			}
			return err
		})
		switch {
		case gone:
			removed = append(removed, v.Name)
		case err == nil, errdefs.IsConflict(err), errdefs.IsNotFound(err): // a drill or a container uses it, or it is gone
		default:
			errs = append(errs, fmt.Errorf("remove the volume %s: %w", v.Name, err))
		}
	}
	return removed, errors.Join(errs...)
}
