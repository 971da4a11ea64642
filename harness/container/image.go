//go:build linux

package container

import (
	"archive/tar"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"
	"github.com/moby/moby/client/pkg/jsonmessage"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/imagearchive"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

const (
	// The agent and its socket have their own directory, so that they do not collide with an image's files or with runbooks.
	agentDir   = "/.firedrill"
	agentPath  = agentDir + "/firedrill"
	socketPath = agentDir + "/agent.sock"
	// ourRepository is the repository name for images that contain only the firedrill binary.
	ourRepository = "firedrill-host"
	ourPath       = "PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin"
)

// ourDirs lists the directories in the default image, and ourNames the hard links to the firedrill binary.
var (
	ourDirs = []tar.Header{
		{Name: ".firedrill/", Mode: 0o755}, {Name: "etc/", Mode: 0o755}, {Name: "root/", Mode: 0o700}, {Name: "run/", Mode: 0o755},
		{Name: "tmp/", Mode: 0o1777}, {Name: "usr/", Mode: 0o755}, {Name: "usr/local/", Mode: 0o755}, {Name: "usr/local/bin/", Mode: 0o755},
		{Name: "var/", Mode: 0o755}, {Name: "var/lib/", Mode: 0o755}, {Name: "var/log/", Mode: 0o755},
	}
	ourNames = []string{"usr/local/bin/firedrill", "usr/local/bin/etcd", "usr/local/bin/etcdctl", "usr/local/bin/etcdutl"}
)

// ownExecutable refers to the running binary, even if its file has since been replaced.
// TestLivePlanHasNoDataRace sets it when it links the program.
var ownExecutable = "/proc/self/exe"

// describeOwnImage returns the image of our binary. It reads the whole binary once.
var describeOwnImage = sync.OnceValues(func() (imagearchive.Image, error) {
	image, err := describeImage(ownExecutable)
	if err != nil {
		return imagearchive.Image{}, fmt.Errorf("read the firedrill binary: %w", err)
	}
	return image, nil
})

// describeImage returns the image of a program. The image and its tag follow from the program's content, so building it
// again, or twice at the same time, makes the same image.
func describeImage(program string) (imagearchive.Image, error) {
	settings := map[string]any{
		"Entrypoint": []string{agentPath},
		"Env":        []string{ourPath},
		"Labels":     map[string]string{imageLabel: "own"},
		"WorkingDir": "/",
	}
	image, err := imagearchive.New("", settings, func(w io.Writer) error { return writeLayer(w, program) })
	image.Tag = ourRepository + ":" + shortHash(image.Config)
	return image, err
}

func shortHash(of []byte) string {
	sum := sha256.Sum256(of)
	return hex.EncodeToString(sum[:8])
}

// writeLayer writes the image's files, always the same bytes for the same program.
func writeLayer(w io.Writer, program string) error {
	out := tar.NewWriter(w)
	for _, dir := range ourDirs {
		dir.Typeflag = tar.TypeDir
		dir.ModTime = time.Unix(0, 0)
		if err := out.WriteHeader(&dir); err != nil {
			return err
		}
	}
	if err := writeProgram(out, program); err != nil {
		return err
	}
	for _, name := range ourNames {
		link := tar.Header{Typeflag: tar.TypeLink, Name: name, Linkname: agentPath[1:], Mode: 0o755, ModTime: time.Unix(0, 0)}
		if err := out.WriteHeader(&link); err != nil {
			return err
		}
	}
	return out.Close()
}

func writeProgram(out *tar.Writer, program string) error {
	return copyInto(out, tar.Header{Name: agentPath[1:], Mode: 0o755, ModTime: time.Unix(0, 0)}, program)
}

// copyInto adds a file of this machine to an archive.
func copyInto(out *tar.Writer, header tar.Header, source string) error {
	file, err := os.Open(source)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	header.Typeflag = tar.TypeReg
	header.Size = info.Size()
	if err := out.WriteHeader(&header); err != nil {
		return err
	}
	_, err = io.Copy(out, file)
	return err
}

// agentFiles writes a tar archive that installs the agent.
func agentFiles(w io.Writer) error {
	out := tar.NewWriter(w)
	dir := ourDirs[0]
	dir.Typeflag = tar.TypeDir
	dir.ModTime = time.Unix(0, 0)
	if err := out.WriteHeader(&dir); err != nil {
		return err
	}
	if err := writeProgram(out, ownExecutable); err != nil {
		return err
	}
	return out.Close()
}

// ensureOwnImage returns the tag of the image of our binary, and loads it into
// the engine if it is not there.
func (e *engine) ensureOwnImage(ctx context.Context) (string, error) {
	image, err := describeOwnImage()
	if err != nil {
		return "", err
	}
	if used, err := e.useAgain(ctx, image.Tag); used || err != nil {
		return image.Tag, err
	}
	content, stop := stream(func(w io.Writer) error { return imagearchive.Write(w, image) })
	defer stop()
	answer, err := e.api.ImageLoad(ctx, content, client.ImageLoadWithQuiet(true))
	if err != nil {
		return "", fmt.Errorf("load the host image: %w", err)
	}
	if err := errors.Join(jsonmessage.DisplayStream(answer, io.Discard), answer.Close()); err != nil {
		return "", fmt.Errorf("load the host image: %w", err)
	}
	used, err := e.useAgain(ctx, image.Tag)
	if err == nil && !used {
		err = fmt.Errorf("the image %s is missing although the engine loaded it", image.Tag)
	}
	return image.Tag, err
}

// useAgain reports whether an image exists, and protects it from pruneImages. It also retags the image, which updates
// LastTagTime in Docker's classic store, because other users cannot see the record that holdImage keeps.
func (e *engine) useAgain(ctx context.Context, tag string) (bool, error) {
	holdImage(tag)
	_, err := e.api.ImageTag(ctx, client.ImageTagOptions{Source: tag, Target: tag})
	if errdefs.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("look for the image %s: %w", tag, err)
	}
	return true, nil
}

// stream runs write in a goroutine, and returns a reader for its output. stop closes the reader and waits for the goroutine.
func stream(write func(io.Writer) error) (r io.Reader, stop func()) {
	out, in := io.Pipe()
	over := make(chan struct{})
	go func() {
		defer close(over)
		_ = in.CloseWithError(crew.Surely(func() error { return write(in) }))
	}()
	return out, func() {
		_ = out.Close()
		<-over
	}
}

// imageAge is how long an unused image is kept after its last use, because another drill may be about to create a container
// from it.
const imageAge = time.Hour

// builtAge takes the place of imageAge for images that were built from a Dockerfile, because a build takes minutes.
const builtAge = 30 * 24 * time.Hour

// pruneImages removes the labelled images that no container or running drill uses, and that were last used more than age ago.
// It returns their names. Pruning matters because every firedrill build leaves an image as large as the binary.
func (e *engine) pruneImages(ctx context.Context, label string, age time.Duration) ([]string, error) {
	images, err := e.api.ImageList(ctx, client.ImageListOptions{Filters: client.Filters{}.Add("label", label)})
	if err != nil {
		return nil, fmt.Errorf("list firedrill's images: %w", err)
	}
	var removed []string
	var errs []error
	for _, i := range images.Items {
		names, keep := i.RepoTags, age
		if len(names) == 0 || strings.HasPrefix(names[0], "<none>") {
			names = []string{i.ID}
		} else if i.Labels[imageLabel] == "built" {
			keep = builtAge
		}
		image, err := e.api.ImageInspect(ctx, i.ID)
		if err != nil || time.Since(lastUse(image)) < keep {
			continue // already removed, or recently used
		}
		for _, name := range names {
			gone, err := ifUnused(name, keep, func() error {
				_, err := e.api.ImageRemove(ctx, name, client.ImageRemoveOptions{PruneChildren: true})
				return err
			})
			switch {
			case gone:
				removed = append(removed, name)
			case err == nil, errdefs.IsConflict(err), errdefs.IsNotFound(err): // a drill or a container uses it, or it is gone
			default:
				errs = append(errs, fmt.Errorf("remove the image %s: %w", name, err))
			}
		}
	}
	return removed, errors.Join(errs...)
}

// lastUse returns the last use of an image that the engine knows of. There may have been a later one: see holdImage.
func lastUse(image client.ImageInspectResult) time.Time {
	last := image.Metadata.LastTagTime
	if made, err := time.Parse(time.RFC3339Nano, image.Created); err == nil && made.After(last) {
		return made
	}
	return last
}
