//go:build linux

package container

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/container/internal/firstboot"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/podimage"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// fillDocker loads the images and creates etcd's volumes in a new host's Docker. It creates containers only on replacement
// hosts; on the original hosts, the user's start command does that.
func (k *realRack) fillDocker(ctx context.Context, h realhost.Host, m layout.Member) error {
	if k.cluster.Dockerd == nil || m.Host == realhost.Workstation {
		return nil
	}
	if err := k.giveImages(ctx, h, m); err != nil || m.Container == nil {
		return err
	}

	script := volumeScript(m)
	_, wasProvisioned := k.provisioned.LoadOrStore(m.Host, true)
	isReplacement := wasProvisioned || slices.ContainsFunc(k.cluster.NewMachines, func(other layout.Member) bool { return other.Host == m.Host })
	if isReplacement && m.Container.EmptyReplacement {
		script = "rmdir " + words.Quote(m.DataDir) + " || true\n" // it may be missing, be a mount point, or have files of the user
		script += m.ResetDisksScript()
	} else if isReplacement {
		script += "\n" + m.Container.Create
	}
	out, err := h.Run(ctx, script)
	if err == nil && out.ExitCode != 0 { // the error leaves out the script, because its variables may be secrets
		return fmt.Errorf("prepare the container of %s: %s", m.Container.Source, password.Quote(words.LastLine(out.Stderr)))
	}
	return err
}

// giveImages copies images from the user's engine into the host's Docker. An absent image is reported as a missing dependency
// only if something uses it later.
func (k *realRack) giveImages(ctx context.Context, h realhost.Host, m layout.Member) error {
	d := k.cluster.Dockerd
	var missing []string
	names := slices.Concat(d.EtcdImages, d.Images)
	for _, name := range names {
		archive, err := k.imageFor(ctx, m, name)
		if err == nil {
			err = errors.Join(loadImages(ctx, h, archive), archive.Close())
		}
		if err != nil && !errors.Is(err, realhost.ErrNoImage) {
			return fmt.Errorf("load the image %s into the host's Docker: %w", name, err)
		}
		if err != nil && slices.Contains(d.EtcdImages, name) {
			missing = append(missing, name)
		}
	}
	if k.runtime.opt.replacesEtcd(k.cluster) {
		if err := h.Upload(ctx, realhost.ChosenEtcdPath, 0o644, strings.NewReader(m.Image)); err != nil {
			return err
		}
	}
	if err := k.giveStandIns(ctx, h, m, missing); err != nil {
		return err
	}
	return restoreDigests(ctx, h, names)
}

// imageFor returns an archive of an image for a host's Docker. It also knows the images that the host's Compose project builds.
func (k *realRack) imageFor(ctx context.Context, m layout.Member, name string) (io.ReadCloser, error) {
	if k.cluster.IsBuiltinImage(name) {
		return nil, realhost.ErrNoImage
	}
	if ref := m.BuiltImages[name]; ref != "" {
		return k.runtime.saveImageAs(ctx, ref, loadableName(name))
	}
	return k.runtime.saveImage(ctx, k.cluster.ImageDirs, name, loadableName(name))
}

// giveStandIns loads substitute images that run the drill's etcd, under the names of the missing etcd images. It skips tags of
// a different minor version.
func (k *realRack) giveStandIns(ctx context.Context, h realhost.Host, m layout.Member, names []string) error {
	out, err := h.Run(ctx, realhost.PrintEtcdVersion)
	if err != nil {
		return err
	}
	version := strings.TrimSpace(out.Stdout)
	isChosen := k.runtime.opt.choosesEtcd()
	if err := k.runtime.opt.checkReplacedServer(k.cluster, m, version); err != nil {
		return err
	}

	var images []podimage.Image
	for _, name := range names {
		if k.cluster.CanStandIn(name, version, isChosen) {
			images = append(images, podimage.OfEtcdInDocker(name, loadableName(name)))
		} else if m.Container != nil && name == m.Image {
			return hint.Add(fmt.Errorf("your Docker engine lacks the image %s, and etcd %s cannot replace a different or unknown minor version", name, version),
				"pull the image, or pass --etcd-version nodes (or the full version, if the tag lacks it); "+
					"to test another version on purpose, pass --etcd-version %s", version)
		}
	}
	if images == nil {
		return nil
	}
	archive, err := podimage.Archive(images)
	if err != nil {
		return err
	}
	return loadImages(ctx, h, bytes.NewReader(archive))
}

// checkReplacedServer refuses to replace the server in a member's image with another minor version, unless a flag has chosen it.
func (o Options) checkReplacedServer(of *layout.Cluster, m layout.Member, version string) error {
	hasOwnImage := m.Container != nil && m.Container.Image != nil
	if !hasOwnImage || !o.replacesEtcd(of) || o.choosesEtcd() {
		return nil
	}
	image := m.Container.Image
	if harness.MinorOf(image.EtcdVersion) == harness.MinorOf(version) {
		return nil
	}

	reason := cmp.Or(image.Unportable, "another member's image needs the drill's etcd")
	err := fmt.Errorf("the drill must replace the server in the image %s (%s), but etcd %s cannot replace a different or unknown minor version",
		m.Image, reason, version)
	return hint.Add(err, "pass --etcd-version %s to run the image's version; to test another version on purpose, pass --etcd-version %s",
		cmp.Or(image.EtcdVersion, "VERSION"), version)
}

// loadImages runs docker load on a host. Socket activation makes the command wait until dockerd is ready.
func loadImages(ctx context.Context, h harness.Host, archive io.Reader) error {
	const load = "/usr/bin/docker load --quiet || { journalctl --output=cat --lines=5 --unit=docker >&2; exit 1; }"
	var output strings.Builder
	code, err := h.Exec(ctx, []string{"/bin/sh", "-c", load}, harness.Streams{In: archive, Err: &output})
	if err == nil && code != 0 {
		err = fmt.Errorf("docker load: %s", strings.TrimSpace(output.String()))
	}
	return err
}

// volumeScript creates etcd's volumes with the labels of Compose, its external networks, and its data directory.
func volumeScript(m layout.Member) string {
	c := m.Container
	lines := []string{"set -e"}
	for _, volume := range c.Volumes {
		create := "docker volume create "
		if c.Compose != nil {
			create += fmt.Sprintf("--label com.docker.compose.project=%s --label com.docker.compose.volume=%s ",
				words.Quote(c.Compose.Project), words.Quote(strings.TrimPrefix(volume, c.Compose.Project+"_")))
		}
		lines = append(lines, create+words.Quote(volume))
	}
	for _, network := range c.Networks {
		lines = append(lines, "docker network create "+words.Quote(network))
	}
	if firstboot.InVolume(m.DataDir) {
		lines = append(lines, fmt.Sprintf("install -d -m 700 -o %s -g %s %s",
			words.Quote(cmp.Or(m.User, "root")), words.Quote(cmp.Or(m.Group, "root")), words.Quote(m.DataDir)))
	}
	if c.DataMount != "" { // an entrypoint may write next to the data directory
		lines = append(lines, "chown "+words.Quote(m.User+":"+m.Group)+" "+words.Quote(c.DataMount))
	}
	return strings.Join(lines, "\n")
}
