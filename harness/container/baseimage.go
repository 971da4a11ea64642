//go:build linux

package container

import (
	"context"
	"errors"
	"fmt"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// baseName returns the name of the base image for system containers. The engine may lack that image.
func (r *Runtime) baseName(ctx context.Context) string {
	if r.opt.BaseImage != "" {
		return r.opt.BaseImage
	}
	for _, name := range []string{DefaultBaseImage, BuiltBaseImage} {
		if _, ok := r.present(ctx, name); ok {
			return name
		}
	}
	return DefaultBaseImage
}

// FindBaseImage returns the name of the base image for system containers, and whether the engine has it. It pulls and builds
// nothing. It returns an error if a drill would reject that image.
func (r *Runtime) FindBaseImage(ctx context.Context) (name string, has bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	name = r.baseName(ctx)
	image, err := r.engine.api.ImageInspect(ctx, name)
	if errdefs.IsNotFound(err) {
		return name, false, nil
	}
	if err == nil {
		err = expectPlatform(image)
	}
	return name, err == nil, baseImageError(name, err)
}

// FetchBaseImage pulls or builds the base image for system containers, unless the engine has it. A drill does that too. Call it
// before several drills, so that they do not fail one by one.
func (r *Runtime) FetchBaseImage(ctx context.Context) error {
	_, err := r.fetchBase(ctx)
	return err
}

func (r *Runtime) fetchBase(ctx context.Context) (client.ImageInspectResult, error) {
	name := r.baseName(ctx)
	image, err := r.fetch(ctx, name)
	pull, isNotPulled := errors.AsType[*pullError](err)
	if !isNotPulled || r.opt.BaseImage != "" || ctx.Err() != nil {
		return image, baseImageError(name, err)
	}

	switch err := r.BuildBaseImage(ctx, BuiltBaseImage); {
	case err == nil:
		r.say("drills use the base image %s, built from apt's mirror, because %s cannot be pulled", BuiltBaseImage, name)
		return r.engine.api.ImageInspect(ctx, BuiltBaseImage)
	case ctx.Err() != nil:
		return image, fmt.Errorf("build the base image: %w", err)
	default:
		err = fmt.Errorf("there is no base image for system containers\n  pull %s: %w\n  build it from apt's mirror: %w", name, pull.cause, err)
		return image, hint.Add(err, "pass a Debian 12 image from your own registry or from `docker load` with --base-image, "+
			"or run firedrill on Debian, as a user who can download from apt's mirror; see `firedrill help offline`")
	}
}

// baseImageError returns nil if err is nil.
func baseImageError(ref string, err error) error {
	if err == nil {
		return nil
	}
	return hint.Add(fmt.Errorf("cannot use the base image %s: %w", ref, err), "pass another Debian 12 image with --base-image")
}
