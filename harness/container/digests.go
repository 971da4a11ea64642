//go:build linux

package container

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	digestPrefix = "@sha256:"
	// digestTagPrefix begins the tag that stands for a digest while an image is loaded.
	digestTagPrefix = ":firedrill-digest-"
)

// loadableName returns an image's name with its digest as a tag, because `docker load` restores only tags. Like Docker, it
// ignores a tag in front of a digest.
func loadableName(image string) string {
	tagged, digest, isPinned := strings.Cut(image, digestPrefix)
	if !isPinned {
		return image
	}
	registry, last := path.Split(tagged)
	repository, _, _ := strings.Cut(last, ":")
	return registry + repository + digestTagPrefix + digest
}

// restoreDigests turns the tags of loadableName into digests. Only a pull records a digest, so it edits the file in which
// dockerd keeps the names of images. dockerd reads that file when it starts (moby, reference/store.go).
func restoreDigests(ctx context.Context, h harness.Host, images []string) error {
	if !slices.ContainsFunc(images, func(image string) bool { return loadableName(image) != image }) {
		return nil
	}
	const script = "docker info >/dev/null && sed -i s/" + digestTagPrefix + "/" + digestPrefix + "/g /var/lib/docker/image/*/repositories.json" +
		" && systemctl restart docker"
	out, err := h.Run(ctx, script)
	if err == nil && out.ExitCode != 0 {
		return fmt.Errorf("register the image digests with Docker: %s", words.LastLine(out.Stderr))
	}
	return err
}
