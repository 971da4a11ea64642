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
)

// kubernetesLayer says where an image gets Kubernetes' programs.
type kubernetesLayer []string

var (
	workstationLayer = kubernetesLayer{"/usr/bin/kubectl"}
	// firstboot puts a script for kubeadm into the PATH.
	nodeLayer = kubernetesLayer{
		"/usr/bin/kubectl", "/usr/bin/kubelet", "/usr/bin/crictl", realhost.ControlPlaneDir + "/kubeadm",
		realhost.ControlPlaneDir + "/kube-apiserver", realhost.ControlPlaneDir + "/kube-controller-manager", realhost.ControlPlaneDir + "/kube-scheduler",
	}
)

// addKubernetes returns the tag of a workstation image with the kubectl in dir. Its hash has the sizes and times of all
// programs of a node, because reading half a gigabyte would delay each drill.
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

// write writes an archive with the programs. Those that are one file in dir stay so.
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
