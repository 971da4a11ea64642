//go:build linux

package container

import (
	"cmp"
	"context"
	"fmt"

	"github.com/containerd/errdefs"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// HasBaseImage reports whether the engine has the base image for system containers, without pulling it. It returns an error if
// a drill would reject that image.
func (r *Runtime) HasBaseImage(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	ref := cmp.Or(r.opt.BaseImage, DefaultBaseImage)
	image, err := r.engine.api.ImageInspect(ctx, ref)
	if errdefs.IsNotFound(err) {
		return false, nil
	}
	if err == nil {
		err = expectPlatform(image)
	}
	if err != nil {
		return false, baseImageError(ref, err)
	}
	return true, nil
}

func baseImageError(ref string, err error) error {
	return hint.Add(fmt.Errorf("cannot use the base image %s: %w", ref, err), "pass another Debian 12 image with --base-image")
}
