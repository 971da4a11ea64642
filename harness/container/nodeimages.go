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

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// kubernetesLayer lists the paths at which Kubernetes binaries are installed in an image.
type kubernetesLayer []string

var (
	workstationLayer = kubernetesLayer{"/usr/bin/kubectl"}
	// crictl and kubeadm are outside PATH, because package firstboot installs wrapper scripts for them.
	nodeLayer = kubernetesLayer{
		"/usr/bin/kubectl", "/usr/bin/kubelet", realhost.ControlPlaneDir + "/crictl", realhost.ControlPlaneDir + "/kubeadm",
		realhost.ControlPlaneDir + "/kube-apiserver", realhost.ControlPlaneDir + "/kube-controller-manager", realhost.ControlPlaneDir + "/kube-scheduler",
	}
)

// addKubernetes adds the kubectl in dir to a workstation image, and returns the new tag. The tag is a hash of the sizes and
// modification times of all node binaries, because hashing half a gigabyte of content would delay each drill.
func (r *Runtime) addKubernetes(ctx context.Context, from, dir string) (string, error) {
	inputs := []byte(from)
	for _, at := range nodeLayer {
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
	r.say("adding kubectl to the workstation image")
	return tag, r.engine.withContainer(ctx, from, []string{agentPath}, func(id string) error {
		if err := r.engine.putKubernetes(ctx, id, dir, workstationLayer); err != nil {
			return err
		}
		return r.engine.commit(ctx, id, tag)
	})
}

// putKubernetes copies programs from dir into a container.
func (e *engine) putKubernetes(ctx context.Context, id, dir string, layer kubernetesLayer) error {
	if err := e.unpack(ctx, id, "/", func(w io.Writer) error { return layer.write(w, dir) }); err != nil {
		return fmt.Errorf("copy the programs of %s into an image: %w", dir, err)
	}
	return nil
}

// write writes a tar archive of the binaries. Names that resolve to the same file in dir become hard links.
func (l kubernetesLayer) write(w io.Writer, dir string) error {
	out := tar.NewWriter(w)
	written := map[string]string{} // the names in the archive, by source
	for _, at := range l {
		source, err := filepath.EvalSymlinks(filepath.Join(dir, path.Base(at)))
		if err != nil {
			return err
		}
		header := tar.Header{Name: at[1:], Mode: 0o755, ModTime: time.Unix(0, 0)}
		if first, ok := written[source]; ok {
			header.Typeflag = tar.TypeLink
			header.Linkname = first
			err = out.WriteHeader(&header)
		} else {
			written[source] = header.Name
			err = copyInto(out, header, source)
		}
		if err != nil {
			return err
		}
	}
	return out.Close()
}
