package cronjob

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/podimage"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// Origin describes the source of an image.
type Origin struct {
	Etcd    string // the etcd version, if the image contains the drill's etcd
	StandIn bool   // the image is a substitute; the original may have other programs and files
}

// OriginOf returns the origin of an image that LoadImages has loaded.
func (r *Runner) OriginOf(image string) Origin { return r.origins[image] }

// loadedImages is a file on each node that lists the job's imported images. It can be read while containerd is down.
const loadedImages = "/var/cache/containerd/firedrill-images"

// LoadImages gives each node the job's images, unless it has got them. A missing image is an Obstacle.
func (r *Runner) LoadImages(ctx context.Context) error {
	for _, c := range r.manifests.Containers() {
		nodes := slices.DeleteFunc(r.nodes(ctx), func(h harness.Host) bool {
			_, err := sh(ctx, h, nil, `grep -qxF -e "$1" `+loadedImages, c.Image)
			return err == nil
		})
		origins := make([]Origin, len(nodes))
		err := crew.Do(nodes, func(h harness.Host) (err error) {
			origins[slices.Index(nodes, h)], err = r.load(ctx, h, c.Image)
			return err
		})
		if errors.Is(err, realhost.ErrNoImage) {
			return &Obstacle{
				Reason: "the drill does not pull images: " + realhost.HowToAddImage,
				Doubt:  "the drill's hosts lack the image " + c.Image, Place: c.Spec.At("image").Place(),
			}
		}
		if err != nil {
			return err
		}
		if len(origins) > 0 {
			r.origins[c.Image] = origins[0]
		}
	}
	return nil
}

func (r *Runner) load(ctx context.Context, h harness.Host, image string) (Origin, error) {
	archive, origin, err := r.open(ctx, h, image)
	if err != nil {
		return origin, err
	}
	defer archive.Close()
	if _, err := sh(ctx, h, archive, `ctr --namespace k8s.io images import -; echo "$1" >>`+loadedImages, image); err != nil {
		return origin, fmt.Errorf("import the image %s on %s: %w", image, h.Name(), err)
	}
	return origin, nil
}

// open returns the archive of an image.
func (r *Runner) open(ctx context.Context, h harness.Host, image string) (io.ReadCloser, Origin, error) {
	if !r.cluster.GetsOurEtcd(image, false) {
		archive, err := r.site.Hosts.Rack().(realhost.Rack).SaveImage(ctx, image)
		if !r.cluster.GetsOurEtcd(image, errors.Is(err, realhost.ErrNoImage)) {
			return archive, Origin{StandIn: r.cluster.ImageDirs.Of(image) != ""}, err
		}
	}
	version, err := sh(ctx, h, nil, realhost.PrintEtcdVersion)
	if err != nil {
		return nil, Origin{}, err
	}
	version = strings.TrimSpace(version)
	tagged := layout.EtcdVersionOf(image)
	isKnown := tagged != "" && podimage.ContentsOfPulled(image) != podimage.UnknownPrograms
	if !isKnown || tagged != version {
		r.site.Recorder.AddAssumption("a substitute with etcd %s for the job's image %s", version, image)
	}
	archive, err := podimage.Archive([]podimage.Image{podimage.OfEtcd(image)})
	return io.NopCloser(bytes.NewReader(archive)), Origin{Etcd: version, StandIn: !isKnown}, err
}
