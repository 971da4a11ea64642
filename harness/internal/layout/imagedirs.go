package layout

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// imagesDir is the subdirectory of a cluster directory that holds one build directory per image.
const imagesDir = "images"

// ImageDirs maps image names to the directories that contain their Dockerfiles.
type ImageDirs map[string]string

// Of returns the directory of an image, or "". A name without a tag stands for every tag and digest.
func (d ImageDirs) Of(image string) string {
	tagged, _, _ := strings.Cut(image, "@")
	registry, last := path.Split(tagged)
	repository, _, _ := strings.Cut(last, ":")
	return cmp.Or(d[image], d[tagged], d[registry+repository])
}

// takeImageDirs reads the "images" setting, and returns the files that do not belong to an image. The files are valid even if
// there is an error.
func (c *Cluster) takeImageDirs(given settings, files []File) ([]File, error) {
	if len(given.Images) == 0 {
		return files, nil
	}
	c.ImageDirs = ImageDirs{}
	var errs []error
	for _, image := range slices.Sorted(maps.Keys(given.Images)) {
		dir := strings.TrimSuffix(path.Clean(given.Images[image]), "/Dockerfile")
		hasDockerfile := slices.ContainsFunc(files, func(f File) bool { return f.From == dir+"/Dockerfile" })
		if !hasDockerfile || !strings.HasPrefix(dir, imagesDir+"/") {
			place := c.place(given.file, lineIn(&given.top, "images", given.Images[image]))
			errs = append(errs, hint.Add(fmt.Errorf("%s: %q is not a directory under %s/ with a Dockerfile", place, words.Clip(dir, maxQuoted), imagesDir),
				"for images/tools/Dockerfile next to %s, set images: {example.org/tools: images/tools}", settingsFile))
			continue
		}
		c.ImageDirs[image] = path.Join(c.Name, dir)
	}
	return slices.DeleteFunc(slices.Clone(files), func(f File) bool { return strings.HasPrefix(f.From, imagesDir+"/") }), errors.Join(errs...)
}

// EtcdVersionOf returns etcd's version by the tag of its image, or "".
func EtcdVersionOf(image string) string {
	if tag := versionTag.FindStringSubmatch(image); tag != nil {
		return tag[1]
	}
	return ""
}

// GetsOurEtcd reports whether the drill builds a CronJob's image from its own etcd. It does so for an image that a member runs,
// and for a missing etcd image.
func (c *Cluster) GetsOurEtcd(image string, isMissing bool) bool {
	return (isMissing && isEtcdImage(image)) || slices.ContainsFunc(c.Members, func(m Member) bool { return m.Image == image })
}

// Builds reports whether a drill builds an image, for the "images" setting or for a Compose project.
func (c *Cluster) Builds(image string) bool {
	return c.ImageDirs.Of(image) != "" || slices.ContainsFunc(c.Hosts(), func(m Member) bool {
		_, isBuilt := m.BuiltImages[image]
		return isBuilt
	})
}
