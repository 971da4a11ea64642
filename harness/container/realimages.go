//go:build linux

package container

import (
	"archive/tar"
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
)

//go:embed dockerfiles/finish.sh
var finishScript string

//go:embed dockerfiles/finish-confined.sh
var finishConfinedScript string

// realImages holds the tags of a cluster's images.
type realImages struct {
	host, workstation string
	whyConfined       string // see realhost.Rack
}

// imagesOf returns the images of a cluster, and builds those that are missing. Each tag is a hash of the image's inputs,
// so two drills that build at once get equal images.
//
// Our Dockerfiles extend the base image, and the cluster's Dockerfiles extend ours. That takes minutes. The last
// layer has our binary and etcd's programs, and takes seconds.
func (r *Runtime) imagesOf(ctx context.Context, of *layout.Cluster) (images realImages, err error) {
	ref := cmp.Or(r.opt.BaseImage, DefaultBaseImage)
	base, err := r.fetch(ctx, ref)
	if err != nil {
		return images, baseImageError(ref, err)
	}
	if images.host, err = r.buildHost(ctx, base.ID, of); err != nil {
		return images, err
	}
	if images.workstation, err = r.buildWorkstation(ctx, base.ID, of); err != nil {
		return images, err
	}
	if of.Kubernetes != nil {
		if images.host, err = r.buildOurs(ctx, "node", "the node image", images.host); err != nil {
			return images, err
		}
		// Its tag also stands for the nodes' programs in the hash of the last layers.
		if images.workstation, err = r.addKubernetes(ctx, images.workstation, of.Kubernetes.Programs, workstationLayer); err != nil {
			return images, err
		}
	}
	return r.addPrograms(ctx, images, of)
}

// s3Clients are the programs of s3.Dockerfile.
var s3Clients = []string{"aws", "rclone", "s3cmd"}

// buildWithS3 builds our image for a role, and adds s3Clients if the cluster has buckets.
func (r *Runtime) buildWithS3(ctx context.Context, role, baseID string, of *layout.Cluster) (string, error) {
	tag, err := r.buildOurs(ctx, role, "the "+role+" image", baseID)
	if err != nil || of.S3 == nil {
		return tag, err
	}
	return r.buildOurs(ctx, "s3", "the "+role+" image with S3 clients", tag)
}

func (r *Runtime) buildHost(ctx context.Context, baseID string, of *layout.Cluster) (string, error) {
	tag, err := r.buildWithS3(ctx, "host", baseID, of)
	if err != nil || of.BuildDir == "" {
		return tag, err
	}
	return r.buildTheirs(ctx, of.BuildDir, tag)
}

// buildWorkstation goes on without Ansible's collections if there is no mirror, because most playbooks need none.
func (r *Runtime) buildWorkstation(ctx context.Context, baseID string, of *layout.Cluster) (string, error) {
	tag, err := r.buildWithS3(ctx, "workstation", baseID, of)
	if err != nil {
		return "", err
	}
	if of.Workstation.Collections {
		switch extended, err := r.buildOurs(ctx, "ansible", "the ansible image", tag); {
		case err == nil:
			tag = extended
		case r.buildsNothing, ctx.Err() != nil:
			return "", err
		default:
			r.say("warning: the workstation gets no collections of Ansible: %v", err)
		}
	}
	if of.Workstation.BuildDir == "" {
		return tag, nil
	}
	return r.buildTheirs(ctx, of.Workstation.BuildDir, tag)
}

func (r *Runtime) say(format string, args ...any) { fmt.Fprintf(r.opt.Progress, format+"\n", args...) }

// fetch returns an image that can run our binary. If it has to pull the image, it says so first.
func (r *Runtime) fetch(ctx context.Context, ref string) (client.ImageInspectResult, error) {
	if _, err := r.engine.api.ImageInspect(ctx, ref); errdefs.IsNotFound(err) {
		r.say("pulling the image %s", ref)
	}
	image, err := r.engine.find(ctx, ref)
	if err != nil {
		return image, err
	}
	return image, expectPlatform(image)
}

// addPrograms returns the images with their last layer.
func (r *Runtime) addPrograms(ctx context.Context, from realImages, of *layout.Cluster) (realImages, error) {
	shims, dirs := []string{"/usr/local/bin/etcd"}, []string{}
	for _, m := range of.Members {
		if m.Program != "" {
			shims, dirs = append(shims, m.Program), append(dirs, path.Dir(m.Program))
		}
	}
	shims = slices.Compact(shims)
	source, err := r.chooseEtcd(ctx, from.host, slices.Compact(dirs))
	if err != nil {
		return realImages{}, err
	}
	own, err := describeOwnImage()
	if err != nil {
		return realImages{}, err
	}
	hash := shortHash(fmt.Appendln(nil, from, own.tag, source.key, shims))
	layer := lastLayer{engine: r.engine, source: source.name, read: sync.OnceValues(func() (programs, error) {
		r.say("adding firedrill and etcd to the images")
		return source.read()
	})}
	confined := []string{finishScript + finishConfinedScript, "finish.sh"}
	to := realImages{host: "firedrill-shifted-host:" + hash, workstation: "firedrill-workstation:" + hash}
	if err := layer.addUnlessThere(ctx, from.workstation, to.workstation, confined); err != nil {
		return to, err
	}
	if !r.opt.NoUserNamespace { // the image exists only if the engine has passed the probe
		if has, err := r.engine.useAgain(ctx, to.host); has || err != nil {
			return to, err
		}
	}
	if to.whyConfined, err = r.whyConfined(ctx, from.host, to.workstation); err != nil {
		return to, err
	}
	if to.whyConfined != "" && of.Kubernetes != nil {
		return to, hint.Add(errors.New("the hosts cannot be real nodes, because "+to.whyConfined), "real nodes need user namespaces; without --kubernetes the kubelet is imitated")
	}
	if to.whyConfined != "" {
		to.host = "firedrill-real-host:" + hash
		return to, layer.addUnlessThere(ctx, from.host, to.host, slices.Concat(confined, shims))
	}
	shifted, err := r.buildShifted(ctx, from.host)
	if err == nil && of.Kubernetes != nil {
		shifted, err = r.addKubernetes(ctx, shifted, of.Kubernetes.Programs, nodeLayer)
	}
	if err != nil {
		return to, err
	}
	return to, layer.addUnlessThere(ctx, shifted, to.host, append([]string{finishShiftedScript, "finish-shifted.sh", finishScript}, shims...))
}

// lastLayer has our binary and etcd's programs.
type lastLayer struct {
	engine *engine
	source string
	read   func() (programs, error)
}

// addUnlessThere makes the image to, unless the engine has it. script is the arguments of sh -c.
func (l lastLayer) addUnlessThere(ctx context.Context, from, to string, script []string) error {
	if has, err := l.engine.useAgain(ctx, to); has || err != nil {
		return err
	}
	etcd, err := l.read()
	if err == nil {
		err = l.engine.finish(ctx, from, to, etcd, script)
	}
	if err != nil {
		return fmt.Errorf("give the hosts the etcd of %s: %w", l.source, err)
	}
	return nil
}

// finish makes the image to: it copies our binary and etcd's programs into from, and runs the script.
func (e *engine) finish(ctx context.Context, from, to string, etcd programs, script []string) error {
	return e.withContainer(ctx, from, append([]string{"/bin/sh", "-c"}, script...), func(id string) error {
		if err := e.unpack(ctx, id, "/", etcd.writeLayer); err != nil {
			return err
		}
		if err := e.runToEnd(ctx, id); err != nil {
			return err
		}
		return e.commit(ctx, id, to)
	})
}

// writeLayer writes an archive with our binary and etcd's programs.
func (p programs) writeLayer(w io.Writer) error {
	out := tar.NewWriter(w)
	errs := []error{writeProgram(out, ownExecutable)}
	for _, name := range etcdPrograms {
		at := path.Join(realhost.EtcdDir[1:], name)
		if content, ok := p[name]; ok {
			errs = append(errs, writeFile(out, at, content))
		} else if len(p) == 0 {
			errs = append(errs, out.WriteHeader(&tar.Header{Typeflag: tar.TypeLink, Name: at, Linkname: agentPath[1:], Mode: 0o755, ModTime: time.Unix(0, 0)}))
		}
	}
	return errors.Join(append(errs, out.Close())...)
}

// runToEnd runs finish.sh, and returns its complaint if it fails.
func (e *engine) runToEnd(ctx context.Context, id string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, makingLimit, fmt.Errorf("its programs did not print their versions within %v", makingLimit))
	defer cancel()
	var complaint bounded
	if code, err := e.runAttached(ctx, id, &complaint); err != nil || code == 0 {
		return because(ctx, err)
	}
	return hint.Add(errors.New(strings.TrimSpace(unprintable.ReplaceAllString(complaint.String(), " "))),
		"use the programs of a release of etcd, which need no libraries, or name a base image that suits yours with --base-image")
}
