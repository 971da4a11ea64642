//go:build linux

package container

import (
	"archive/tar"
	"context"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// kubernetesLayer says where an image gets Kubernetes' programs.
type kubernetesLayer struct {
	root  string
	owner int
	paths []string
}

var (
	workstationLayer = kubernetesLayer{paths: []string{"/usr/bin/kubectl"}}
	// firstboot puts a script for kubeadm into the PATH.
	nodeLayer = kubernetesLayer{root: realhost.HostRoot, owner: realhost.FirstID, paths: []string{
		"/usr/bin/kubectl", "/usr/bin/kubelet", "/usr/bin/crictl", realhost.ControlPlaneDir + "/kubeadm",
		realhost.ControlPlaneDir + "/kube-apiserver", realhost.ControlPlaneDir + "/kube-controller-manager", realhost.ControlPlaneDir + "/kube-scheduler",
	}}
)

// addKubernetes returns the tag of an image with the programs in dir. It has their sizes and times in its hash, because
// reading half a gigabyte would delay each drill.
func (r *Runtime) addKubernetes(ctx context.Context, from, dir string, layer kubernetesLayer) (string, error) {
	inputs := []byte(from)
	for _, at := range nodeLayer.paths {
		info, err := os.Stat(filepath.Join(dir, path.Base(at)))
		if err != nil {
			return "", err
		}
		inputs = fmt.Appendln(inputs, dir, at, info.Size(), info.ModTime().UnixNano())
	}
	tag := "firedrill-kubernetes:" + shortHash(inputs)
	if has, err := r.engine.useAgain(ctx, tag); has || err != nil {
		return tag, err
	}
	r.say("adding %s of Kubernetes to an image", words.Count(len(layer.paths), "program"))
	return tag, r.engine.withContainer(ctx, from, []string{agentPath}, func(id string) error {
		if err := r.engine.unpack(ctx, id, "/", func(w io.Writer) error { return layer.write(w, dir) }); err != nil {
			return fmt.Errorf("copy the programs of %s into an image: %w", dir, err)
		}
		return r.engine.commit(ctx, id, tag)
	})
}

// write writes an archive with the programs. Those that are one file in dir stay so.
func (l kubernetesLayer) write(w io.Writer, dir string) error {
	out := tar.NewWriter(w)
	written := map[string]string{} // the names in the archive, by source
	for _, at := range l.paths {
		source, err := filepath.EvalSymlinks(filepath.Join(dir, path.Base(at)))
		if err != nil {
			return err
		}
		header := tar.Header{Name: (l.root + at)[1:], Mode: 0o755, Uid: l.owner, Gid: l.owner, ModTime: time.Unix(0, 0)}
		if first, ok := written[source]; ok {
			header.Typeflag, header.Linkname = tar.TypeLink, first
			err = out.WriteHeader(&header)
		} else {
			written[source], err = header.Name, copyInto(out, header, source)
		}
		if err != nil {
			return err
		}
	}
	return out.Close()
}
