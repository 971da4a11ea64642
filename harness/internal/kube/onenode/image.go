package onenode

import (
	"archive/tar"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/imagearchive"
)

// pause names both the image and the program that hold a pod's namespaces.
const pause = "onenode-pause"

// Load gives the node the images of an archive, as docker save writes it. Pods use them
// with imagePullPolicy Never.
func (c *Cluster) Load(ctx context.Context, archive io.Reader) error {
	if _, err := c.ctr(ctx, archive, "images", "import", "-"); err != nil {
		return fmt.Errorf("load an image into the node: %w", err)
	}
	return nil
}

// LoadProgram loads an image into the node that resembles firedrill's release image, but contains program as its firedrill
// binary. The program must be statically linked.
func (c *Cluster) LoadProgram(ctx context.Context, tag, program string) error {
	return c.load(ctx, tag, program, "firedrill")
}

func (c *Cluster) load(ctx context.Context, tag, program, name string) error {
	archive, err := image(tag, program, name)
	if err != nil {
		return fmt.Errorf("make the image %s: %w", tag, err)
	}
	return c.Load(ctx, archive)
}

// ctr runs containerd's client. It addresses the socket through /proc/self/cwd, because the cluster's directory may exceed the
// length limit for socket paths.
func (c *Cluster) ctr(ctx context.Context, in io.Reader, args ...string) (string, error) {
	ctr := exec.CommandContext(ctx, "ctr", append([]string{"--address=/proc/self/cwd/containerd.sock", "--namespace=k8s.io"}, args...)...)
	ctr.Dir = c.Dir
	ctr.Stdin = in
	return output(ctr)
}

// image makes an archive with one image, whose entry point is the program under this name.
func image(tag, program, name string) (io.Reader, error) {
	content, err := os.ReadFile(program)
	if err != nil {
		return nil, err
	}
	settings := map[string]any{"Entrypoint": []string{name}, "Env": []string{"PATH=/usr/bin"}}
	described, err := imagearchive.New(tag, settings, func(w io.Writer) error { return writeLayer(w, name, content) })
	if err != nil {
		return nil, err
	}
	archive := &bytes.Buffer{}
	return archive, imagearchive.Write(archive, described)
}

// writeLayer writes the files of an image: /tmp, and a program in /usr/bin.
func writeLayer(w io.Writer, name string, program []byte) error {
	out := tar.NewWriter(w)
	for _, header := range []tar.Header{{Name: "tmp/", Mode: 0o1777}, {Name: "usr/bin/" + name, Mode: 0o755, Size: int64(len(program))}} {
		if err := out.WriteHeader(&header); err != nil {
			return err
		}
	}
	if _, err := out.Write(program); err != nil {
		return err
	}
	return out.Close()
}
