//go:build linux

package container

import (
	"archive/tar"
	"context"
	"crypto/rand"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

//go:embed dockerfiles/publish.sh
var publishScript string

//go:embed dockerfiles/try-etcd.sh
var tryEtcdScript string

// ensurePrograms returns the volume with our binary and etcd's programs, which can run in both images.
func (r *Runtime) ensurePrograms(ctx context.Context, host, workstation string, of *layout.Cluster) (sharedVolume, error) {
	var dirs []string
	for _, m := range of.Members {
		if m.Program != "" {
			dirs = append(dirs, path.Dir(m.Program))
		}
	}
	dirs = slices.Compact(dirs)
	source, err := r.chooseEtcd(ctx, of, host, dirs)
	if err != nil {
		return sharedVolume{}, err
	}
	own, err := describeOwnImage()
	if err != nil {
		return sharedVolume{}, err
	}
	v := sharedVolume{name: "firedrill-programs-" + shortHash(fmt.Appendln(nil, host, workstation, own.Tag, source.key, dirs)), dir: agentDir}
	err = r.engine.ensureFilled(ctx, v, func(ctx context.Context) error {
		r.say("copying firedrill and etcd for the hosts")
		etcd, err := source.read()
		if err != nil {
			return err
		}
		if err := r.engine.putPrograms(ctx, host, v, etcd); err != nil {
			return err
		}
		if len(etcd) == 0 {
			return nil // our own binary needs no library
		}
		return r.engine.tryEtcd(ctx, v, workstation, host)
	})
	if err != nil {
		return v, fmt.Errorf("cannot install etcd from %s on the hosts: %w", source.name, r.opt.suggestOfficialEtcd(err, of))
	}
	return v, nil
}

// suggestOfficialEtcd adds a hint to an error about etcd's programs, if they come from the members' own image.
func (o Options) suggestOfficialEtcd(err error, of *layout.Cluster) error {
	if o.choosesEtcd() || o.etcdImage(of) == "" {
		return err
	}
	return hint.Add(err, "to run an official etcd in your image, pass its version to --etcd-version")
}

// putPrograms copies our binary and etcd's programs into a volume, through a container of the image.
func (e *engine) putPrograms(ctx context.Context, image string, v sharedVolume, etcd programs) error {
	dir := "new-" + rand.Text()
	return e.withContainer(ctx, image, []string{"/bin/sh", "-c", publishScript, "publish.sh", path.Join(v.dir, dir)}, func(id string) error {
		if err := e.unpack(ctx, id, v.dir, func(w io.Writer) error { return etcd.writeArchive(w, dir) }); err != nil {
			return err
		}
		return e.runToEnd(ctx, id)
	}, v.mountWritable)
}

// writeArchive writes an archive with our binary and etcd's programs below dir.
func (p programs) writeArchive(w io.Writer, dir string) error {
	out := tar.NewWriter(w)
	ours := path.Join(dir, path.Base(realhost.Program))
	etcdDir := path.Join(dir, path.Base(realhost.EtcdDir))
	errs := []error{
		copyInto(out, tar.Header{Name: ours, Mode: 0o755, ModTime: time.Unix(0, 0)}, ownExecutable),
		out.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: etcdDir, Mode: 0o755, ModTime: time.Unix(0, 0)}),
	}
	for _, name := range etcdPrograms {
		at := path.Join(etcdDir, name)
		if content, ok := p[name]; ok {
			errs = append(errs, writeFile(out, at, content))
		} else if len(p) == 0 {
			errs = append(errs, out.WriteHeader(&tar.Header{Typeflag: tar.TypeLink, Name: at, Linkname: ours, Mode: 0o755, ModTime: time.Unix(0, 0)}))
		}
	}
	return errors.Join(append(errs, out.Close())...)
}

// tryEtcd returns an error unless the volume's etcd and its tools run in each image.
func (e *engine) tryEtcd(ctx context.Context, v sharedVolume, images ...string) error {
	for _, image := range images {
		err := e.withContainer(ctx, image, []string{"/bin/sh", "-c", tryEtcdScript, "try-etcd.sh"}, func(id string) error {
			ctx, cancel := context.WithTimeoutCause(ctx, creationTimeout, fmt.Errorf("the etcd binaries did not print their versions within %v", creationTimeout))
			defer cancel()
			if err := e.runToEnd(ctx, id); err != nil {
				return hint.Add(err, "use etcd's release binaries, which are statically linked, or pass a --base-image that has the libraries for your binaries")
			}
			return nil
		}, v.mountReadOnly)
		if err != nil {
			return err
		}
	}
	return nil
}
