//go:build linux

package container

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Sweep removes the containers, networks and volumes of drills whose process has exited, the leftovers of their operator
// programs, and firedrill's unused images. It skips drills that are running, and drills whose state cannot be determined
// because they were started on another machine or in a container. It touches only resources with firedrill's labels, and
// returns a message for each drill and image.
func Sweep(ctx context.Context) ([]string, error) {
	e, err := connect(ctx, connectTimeout)
	if err != nil {
		return nil, err
	}
	lines, err := e.sweepDrills(ctx, func(string) bool { return true })
	images, ierr := e.pruneImages(ctx, imageLabel, imageAge)
	for _, name := range images {
		lines = append(lines, fmt.Sprintf("image %s: removed", name))
	}
	volumes, verr := e.pruneVolumes(ctx, imageLabel, imageAge)
	for _, name := range volumes {
		lines = append(lines, fmt.Sprintf("volume %s: removed", name))
	}
	if err := errors.Join(err, ierr, verr, e.close()); err != nil {
		return lines, fmt.Errorf("clean up: %w", err)
	}
	return lines, nil
}

// claim identifies the drill that owns a resource, according to the resource's labels.
type claim struct{ drill, base, machine, mounts string }

// remains lists one drill's resources in the engine.
type remains struct{ containers, networks, volumes []string }

// sweepDrills cleans up the drills for which may returns true. Tests use the filter to leave other tests' drills alone.
func (e *engine) sweepDrills(ctx context.Context, may func(drill string) bool) ([]string, error) {
	found, err := e.remains(ctx)
	if err != nil {
		return nil, err
	}
	claims := make([]claim, 0, len(found))
	for c := range found {
		if may(c.drill) {
			claims = append(claims, c)
		}
	}
	slices.SortFunc(claims, func(a, b claim) int { return cmp.Or(cmp.Compare(a.drill, b.drill), cmp.Compare(a.base, b.base)) })
	var lines []string
	var errs []error
	for _, c := range claims {
		line, err := e.sweepDrill(ctx, c, found[c])
		if err != nil {
			errs = append(errs, fmt.Errorf("drill %s: %w", c.drill, err))
		}
		if line != "" {
			lines = append(lines, fmt.Sprintf("drill %s: %s", c.drill, line))
		}
	}
	return lines, errors.Join(errs...)
}

func (e *engine) remains(ctx context.Context) (map[claim]*remains, error) {
	ours := client.Filters{}.Add("label", drillLabel)
	containers, err := e.api.ContainerList(ctx, client.ContainerListOptions{All: true, Filters: ours})
	if err != nil {
		return nil, fmt.Errorf("list containers: %w", err)
	}
	networks, err := e.api.NetworkList(ctx, client.NetworkListOptions{Filters: ours})
	if err != nil {
		return nil, fmt.Errorf("list networks: %w", err)
	}
	volumes, err := e.api.VolumeList(ctx, client.VolumeListOptions{Filters: ours})
	if err != nil {
		return nil, fmt.Errorf("list volumes: %w", err)
	}
	found := map[claim]*remains{}
	of := func(labels map[string]string) *remains {
		c := claim{drill: labels[drillLabel], base: labels[ownerLabel], machine: labels[machineLabel], mounts: labels[mountsLabel]}
		if found[c] == nil {
			found[c] = &remains{}
		}
		return found[c]
	}
	for _, c := range containers.Items {
		// Check the name too, because an unrelated container may inherit the labels from its image.
		if slices.ContainsFunc(c.Names, func(name string) bool { return isOurs(strings.TrimPrefix(name, "/"), c.Labels) }) {
			r := of(c.Labels)
			r.containers = append(r.containers, c.ID)
		}
	}
	for _, n := range networks.Items {
		if isOurs(n.Name, n.Labels) {
			r := of(n.Labels)
			r.networks = append(r.networks, n.ID)
		}
	}
	for _, v := range volumes.Items {
		// A host's disk is an anonymous volume. Its label is sufficient, because volumes do not inherit labels.
		if isOurs(v.Name, v.Labels) || (v.Labels[drillLabel] != "" && unnamed.MatchString(v.Name)) {
			r := of(v.Labels)
			r.volumes = append(r.volumes, v.Name)
		}
	}
	return found, nil
}

// unnamed matches the names that an engine gives to volumes itself.
var unnamed = lazyregexp.New(`^[0-9a-f]{64}$`)

// isOurs reports whether something has both the label and the name of a drill.
func isOurs(name string, labels map[string]string) bool {
	drill := labels[drillLabel]
	return drill != "" && (name == ourName(drill) || strings.HasPrefix(name, ourName(drill)+"-"))
}

func (e *engine) sweepDrill(ctx context.Context, c claim, r *remains) (line string, err error) {
	alone := func(why string) (string, error) {
		return fmt.Sprintf("not removed, because %s (to remove it manually: docker rm -fv $(docker ps -aq --filter label=%s=%s))", why, drillLabel, c.drill), nil
	}
	if c.machine != owner.Machine() {
		return alone(fmt.Sprintf("it belongs to the machine %q", c.machine))
	}
	heir, err := owner.Inherit(c.base, c.drill)
	switch {
	case err == nil:
		// The drill's lock is held until we return, to exclude a concurrent Sweep.
		_, unswept := operator.Sweep(ctx, heir.Dir())
		unswept = errors.Join(unswept, owner.RemoveTree(socketsDir(heir)))
		defer func() { err = errors.Join(err, unswept, heir.Release(unswept != nil)) }()
	case errors.Is(err, fs.ErrNotExist) && c.mounts != "" && c.mounts != mountNamespace(): // the lock may be in another mount namespace
		return alone("it was started in a container or by a service with a private /tmp, and may still be running")
	case errors.Is(err, fs.ErrNotExist) && !owner.Alive(c.base, c.drill): // the lock is gone as well
	default:
		return "", nil // alive, or we cannot tell
	}
	removing, cancel := context.WithTimeout(ctx, removeLimit)
	defer cancel()
	err = e.remove(removing, r)
	if err == nil {
		return "removed " + r.String(), nil
	}
	if removing.Err() != nil && ctx.Err() == nil {
		err = hint.Add(fmt.Errorf("the container engine did not remove it within %v: %w", removeLimit, err), "restart the engine, and run firedrill clean again")
	}
	return "", err
}

// removeLimit is the timeout for removing one drill's resources. An engine that has reached its process limit may hang forever.
const removeLimit = time.Minute

// remove deletes a drill's resources. A network or volume that is still in use is left in place and reported as an error.
func (e *engine) remove(ctx context.Context, r *remains) error {
	var errs []error
	for _, id := range r.containers {
		errs = append(errs, e.removeContainer(ctx, id))
	}
	for _, id := range r.networks {
		errs = append(errs, e.removeNetwork(ctx, id))
	}
	for _, name := range r.volumes {
		if _, err := e.api.VolumeRemove(ctx, name, client.VolumeRemoveOptions{}); err != nil && !errdefs.IsNotFound(err) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

func (r *remains) String() string {
	var parts []string
	for _, p := range []struct {
		noun string
		n    int
	}{{"container", len(r.containers)}, {"network", len(r.networks)}, {"volume", len(r.volumes)}} {
		if p.n > 0 {
			parts = append(parts, words.Count(p.n, p.noun))
		}
	}
	return strings.Join(parts, ", ")
}
