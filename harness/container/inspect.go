//go:build linux

package container

import (
	"archive/tar"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// hostPrograms lists the programs of the hosts' image. fixtures/debian/programs.sh writes it.
//
//go:embed dockerfiles/host.programs
var hostPrograms string

// inspectTimeout bounds each command of a dry run.
const inspectTimeout = 2 * time.Minute

var _ realhost.Inspector = Options{}

// Inspect calls look with a description of the images that these options select, for a dry run. It builds and pulls nothing. It
// is exported only for package drill.
func (o Options) Inspect(ctx context.Context, of *layout.Cluster, look func(realhost.Images)) {
	r := &Runtime{opt: o, buildsNothing: true}
	if e, err := connect(ctx, connectTimeout); err == nil { // without an engine no image exists
		r.engine = e
		defer e.close()
	}
	images := realhost.Images{Host: r.inspectHost(ctx, of)}
	runEtcd := r.inspectEtcd(ctx, images.Host, of)
	images.Etcd = func(ctx context.Context, args ...string) (string, error) { return runEtcd(ctx, nil, args...) }
	images.EtcdWithConfig = func(ctx context.Context, config []byte) (string, error) { return runEtcd(ctx, config) }
	images.EtcdIsChosen = o.choosesEtcd()
	images.Has = func(ctx context.Context, name string) bool {
		_, has := r.present(ctx, name)
		return has || of.Builds(name)
	}
	images.Lacks = func(ctx context.Context, name string) bool { return r.engine != nil && !images.Has(ctx, name) }
	look(images)
}

// present returns an image if the engine has it.
func (r *Runtime) present(ctx context.Context, ref string) (image client.ImageInspectResult, ok bool) {
	if r.engine == nil {
		return image, false
	}
	image, err := r.engine.api.ImageInspect(ctx, ref)
	return image, err == nil
}

// inspectHost describes the hosts' image. If imagesOf has not built that image yet, it falls back to the base image.
func (r *Runtime) inspectHost(ctx context.Context, of *layout.Cluster) realhost.Image {
	_, names, _ := strings.Cut(hostPrograms, "\n\n")
	image := realhost.Image{Programs: strings.Fields(names)}
	if of.S3 != nil {
		image.Programs = append(image.Programs, s3Clients...)
	}
	if of.HasStarterJob() {
		image.Programs = append(image.Programs, "age", "age-keygen")
	}
	if of.PatroniVersion() != "" {
		image.Programs = append(image.Programs, "patroni", "patronictl", "psql", "pg_isready", "pg_dump", "pg_basebackup", layout.PatroniCommand)
	}
	base, ok := r.present(ctx, r.baseName(ctx))
	if !ok {
		return image
	}
	tag, err := r.buildHost(ctx, base.ID, of)
	image.Built = err == nil
	if !image.Built {
		tag = base.ID
	}
	image.Run = func(ctx context.Context, c realhost.Command) (string, int, error) { return r.engine.runIn(ctx, tag, c) }
	return image
}

// runIn runs a command in a temporary container without a network, and returns its combined standard output and error.
func (e *engine) runIn(ctx context.Context, image string, c realhost.Command, rights ...func(*container.HostConfig)) (output string, code int, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, inspectTimeout, fmt.Errorf("timed out after %v", inspectTimeout))
	defer cancel()
	var printed strings.Builder
	err = e.withContainer(ctx, image, c.Argv, func(id string) error {
		if c.Files != nil {
			if err := e.unpack(ctx, id, "/", directoryArchive(c.Dir)); err != nil {
				return err
			}
			if err := e.unpack(ctx, id, c.Dir, c.Files); err != nil {
				return err
			}
		}
		code, err = e.runAttached(ctx, id, &printed)
		return err
	}, rights...)
	return printed.String(), code, preferCause(ctx, err)
}

// directoryArchive returns the writer of an archive with one empty directory.
func directoryArchive(dir string) func(io.Writer) error {
	return func(w io.Writer) error {
		out := tar.NewWriter(w)
		return errors.Join(out.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: dir[1:] + "/", Mode: 0o755}), out.Close())
	}
}

// unpack unpacks an archive in a directory of a container.
func (e *engine) unpack(ctx context.Context, id, dir string, write func(io.Writer) error) error {
	content, stop := stream(write)
	defer stop()
	_, err := e.api.CopyToContainer(ctx, id, client.CopyToContainerOptions{DestinationPath: dir, Content: content})
	return err
}

// runAttached starts a container, copies both its outputs, and returns its exit status.
func (e *engine) runAttached(ctx context.Context, id string, output io.Writer) (int, error) {
	streams, err := e.api.ContainerAttach(ctx, id, client.ContainerAttachOptions{Stream: true, Stdout: true, Stderr: true})
	if err != nil {
		return 0, err
	}
	defer streams.Close()
	defer context.AfterFunc(ctx, streams.Close)()
	if _, err := e.api.ContainerStart(ctx, id, client.ContainerStartOptions{}); err != nil {
		return 0, err
	}
	if _, err := stdcopy.StdCopy(output, output, streams.Reader); err != nil {
		return 0, err
	}
	wait := e.api.ContainerWait(ctx, id, client.ContainerWaitOptions{})
	select {
	case err := <-wait.Error:
		return 0, err
	case end := <-wait.Result:
		return int(end.StatusCode), nil
	}
}
