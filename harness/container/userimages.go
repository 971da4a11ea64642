//go:build linux

package container

import (
	"archive/tar"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/containerd/errdefs"
	"github.com/distribution/reference"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// containerRole is the role of an image for containers inside the hosts. It need not extend an image of ours.
const containerRole = "container"

// buildImageDirs builds the images of a cluster's containers in advance, so that build time does not count against a drill's
// deadlines.
func (r *Runtime) buildImageDirs(ctx context.Context, dirs layout.ImageDirs) error {
	for _, dir := range slices.Sorted(maps.Values(dirs)) {
		if _, err := r.buildImageDir(ctx, dir); err != nil {
			return err
		}
	}
	return nil
}

// buildImageDir builds the Dockerfile in dir and returns the tag. It uses a generated tag, so that none of the user's tags is
// overwritten.
func (r *Runtime) buildImageDir(ctx context.Context, dir string) (string, error) {
	base, err := r.engine.api.ImageInspect(ctx, r.baseName(ctx))
	if err != nil {
		return "", err
	}
	files, err := userdir.List(dir)
	if err != nil {
		return "", err
	}
	return r.buildFiles(ctx, containerRole, dir+"/Dockerfile", base.ID, files)
}

// SaveImage implements realhost.Rack.
func (k *realRack) SaveImage(ctx context.Context, name string) (io.ReadCloser, error) {
	archive, err := k.runtime.saveImage(ctx, k.cluster.ImageDirs, name, name)
	if err != nil {
		return nil, fmt.Errorf("read the image %s: %w", name, err)
	}
	return archive, nil
}

func (r *Runtime) saveImage(ctx context.Context, dirs layout.ImageDirs, name, savedAs string) (io.ReadCloser, error) {
	dir := dirs.Of(name)
	if dir == "" {
		return r.saveImageAs(ctx, name, savedAs)
	}
	ref, err := r.buildImageDir(ctx, dir)
	if err != nil {
		return nil, err
	}
	return r.saveImageAs(ctx, ref, savedAs)
}

// saveImageAs returns an archive in which an image of the engine has this name.
func (r *Runtime) saveImageAs(ctx context.Context, ref, name string) (io.ReadCloser, error) {
	full, err := reference.ParseDockerRef(name)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", realhost.ErrNoImage, err)
	}
	image, err := r.engine.api.ImageInspect(ctx, ref)
	if errdefs.IsNotFound(err) {
		return nil, hint.Add(realhost.ErrNoImage, realhost.HowToAddImage)
	}
	if err != nil {
		return nil, err
	}
	if err := expectPlatform(image); err != nil {
		return nil, fmt.Errorf("%w: %w", realhost.ErrNoImage, err)
	}
	saved, err := r.engine.api.ImageSave(ctx, []string{image.ID})
	if err != nil {
		return nil, err
	}
	renamed, stop := stream(func(w io.Writer) error { return renameImage(w, saved, full.String()) })
	return savedImage{renamed, saved, stop}, nil
}

// savedImage is an archive on its way from the engine.
type savedImage struct {
	io.Reader
	source io.Closer
	stop   func()
}

func (s savedImage) Close() error {
	defer s.stop()
	return s.source.Close()
}

// renameImage copies an archive of `docker save`, and gives its image a name. It leaves out the other indexes, because
// containerd prefers them to manifest.json (ImportIndex in images/archive/importer.go).
func renameImage(w io.Writer, archive io.Reader, name string) error {
	in := tar.NewReader(archive)
	out := tar.NewWriter(w)
	for {
		header, err := in.Next()
		if errors.Is(err, io.EOF) {
			return out.Close()
		}
		if err != nil {
			return err
		}
		switch header.Name {
		case "index.json", "oci-layout", "repositories":
		case "manifest.json":
			err = writeManifest(out, in, name)
		default:
			if err = out.WriteHeader(header); err == nil {
				_, err = io.CopyN(out, in, header.Size)
			}
		}
		if err != nil {
			return err
		}
	}
}

func writeManifest(out *tar.Writer, manifest io.Reader, name string) error {
	var images []map[string]any
	if err := json.NewDecoder(manifest).Decode(&images); err != nil {
		return fmt.Errorf("read manifest.json: %w", err)
	}
	for _, image := range images {
		image["RepoTags"] = []string{name}
	}
	text, err := json.Marshal(images)
	if err != nil {
		return err
	}
	return writeFile(out, "manifest.json", text)
}
