//go:build linux

package container

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// etcdPrograms are the names of etcd's programs.
var etcdPrograms = []string{"etcd", "etcdctl", "etcdutl"}

// programs maps the names of etcd's binaries to their content. An empty map stands for firedrill's built-in etcd.
type programs map[string][]byte

// key returns a text that changes when the programs change.
func (p programs) key() string {
	return shortHash(p["etcd"]) + shortHash(p["etcdctl"]) + shortHash(p["etcdutl"])
}

// etcdSource provides the etcd binaries for system containers.
type etcdSource struct {
	name string // for errors
	key  string // changes when the programs change
	read func() (programs, error)
}

// choosesEtcd reports whether the user has chosen the version of etcd.
func (o Options) choosesEtcd() bool { return o.EtcdBin != "" || o.EtcdVersion != "" || o.Image != "" }

// replacesEtcd reports whether the drill runs its own choice of etcd instead of the cluster's version, even inside the
// cluster's own image.
func (o Options) replacesEtcd(of *layout.Cluster) bool {
	return o.choosesEtcd() || slices.ContainsFunc(of.Members, func(m layout.Member) bool {
		return m.Container != nil && m.Container.Image != nil && m.Container.Image.Unportable != ""
	})
}

// etcdImage returns the image with the hosts' etcd: that of the options, or else the one that the members run. It may be "".
func (o Options) etcdImage(of *layout.Cluster) string {
	if o.replacesEtcd(of) || len(of.Members) == 0 {
		return o.Image
	}
	if c := of.Members[0].Container; c != nil && c.Image != nil {
		return c.Image.Ref
	}
	return o.Image
}

// chooseEtcd returns the first source that has an etcd: EtcdBin, EtcdVersion, etcdImage, the host image, or our own
// binary. dirs are searched in the host image before its PATH.
func (r *Runtime) chooseEtcd(ctx context.Context, of *layout.Cluster, host string, dirs []string) (etcdSource, error) {
	if dir := r.opt.EtcdBin; dir != "" {
		found, err := readPrograms(dir)
		if err != nil {
			return etcdSource{}, err
		}
		return etcdSource{name: dir, key: found.key(), read: func() (programs, error) { return found, nil }}, nil
	}
	if r.opt.EtcdVersion != "" {
		return etcdSource{name: "firedrill", key: "own", read: func() (programs, error) { return nil, nil }}, nil
	}
	if ref := r.opt.etcdImage(of); ref != "" {
		image, err := r.fetch(ctx, ref)
		if err != nil {
			return etcdSource{}, fmt.Errorf("cannot use the image %s: %w", ref, err)
		}
		return etcdSource{name: "the image " + ref, key: image.ID, read: func() (programs, error) {
			return r.engine.copyPrograms(ctx, image.ID, etcdDirs(image), false)
		}}, nil
	}
	return etcdSource{name: "the host image", read: func() (programs, error) {
		image, err := r.engine.api.ImageInspect(ctx, host)
		if err != nil {
			return nil, err
		}
		return r.engine.copyPrograms(ctx, image.ID, slices.Concat(dirs, searchDirs(image)), true)
	}}, nil
}

// readPrograms returns etcd's programs in a directory.
func readPrograms(dir string) (programs, error) {
	found := programs{}
	for _, name := range etcdPrograms {
		at := filepath.Join(dir, name)
		switch info, err := os.Stat(at); {
		case errors.Is(err, fs.ErrNotExist) && !slices.Contains(neededPrograms, name):
			continue
		case errors.Is(err, fs.ErrNotExist), err == nil && !info.Mode().IsRegular():
			return nil, hint.Add(fmt.Errorf("cannot use etcd from %s: there is no file %s", dir, name),
				"set --etcd-bin to a directory that contains etcd, etcdctl and (for etcd 3.5 or later) etcdutl")
		}
		content, err := os.ReadFile(at)
		if err != nil {
			return nil, fmt.Errorf("cannot use etcd from %s: %w", dir, err)
		}
		found[name] = content
	}
	return found, nil
}

// copyPrograms returns etcd's programs in these directories of an image. With optional, the image may have no etcd.
func (e *engine) copyPrograms(ctx context.Context, image string, dirs []string, optional bool) (programs, error) {
	found := programs{}
	return found, e.withContainer(ctx, image, []string{agentPath}, func(id string) error {
		for _, name := range etcdPrograms {
			at, err := e.lookPath(ctx, id, dirs, name)
			switch {
			case err != nil:
				return err
			case at != "":
				if found[name], err = e.copyFile(ctx, id, at); err != nil {
					return fmt.Errorf("copy %s: %w", at, err)
				}
			case optional && name == "etcd":
				return nil
			case slices.Contains(neededPrograms, name):
				return hint.Add(fmt.Errorf("the image has no %s in %s", name, strings.Join(dirs, ":")),
					"the hosts require both etcd and etcdctl; the Debian packages are etcd-server and etcd-client")
			}
		}
		return nil
	})
}

// copyFile returns the content of a file in a container.
func (e *engine) copyFile(ctx context.Context, id, at string) ([]byte, error) {
	return e.copyHead(ctx, id, at, math.MaxInt64)
}

// copyHead returns the first bytes of a file in a container.
func (e *engine) copyHead(ctx context.Context, id, at string, size int64) ([]byte, error) {
	answer, err := e.api.CopyFromContainer(ctx, id, client.CopyFromContainerOptions{SourcePath: at})
	if err != nil {
		return nil, err
	}
	defer answer.Content.Close()
	in := tar.NewReader(answer.Content)
	if _, err := in.Next(); err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(in, size))
}
