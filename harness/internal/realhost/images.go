package realhost

import (
	"context"
	"errors"
	"io"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// ErrNoImage means that neither the user's engine nor the cluster's directory has the image of a container.
var ErrNoImage = errors.New("your container engine has no such image")

// HowToAddImage is the remedy for ErrNoImage.
const HowToAddImage = "fetch the image with docker pull, or specify its Dockerfile under images in cluster.yaml"

// ImageReader is a Runtime or an Inspector that can tell package layout about the images of the user's engine.
type ImageReader interface {
	// ReadImages calls read with the engine, which is valid until it returns. It is nil if there is none.
	ReadImages(ctx context.Context, read func(layout.Engine))
}

// Files of a host with Docker, for package runc.
const (
	// ContainerShim is mounted over the etcd of a user's image, and reports each start.
	ContainerShim = "/usr/lib/firedrill-etcd-shim"
	// ChosenEtcdPath names the member's image if the drill's etcd replaces the server of that image.
	ChosenEtcdPath = "/usr/lib/firedrill-etcd-is-chosen"
	// BuildSumsPath has the checksums of the files from which the images of Compose were built. docker-command.bash reads it.
	BuildSumsPath = "/usr/lib/firedrill-build-sums"
	// ContainerNamesPath lists names of the host that Docker must resolve to etcd's container for other containers.
	ContainerNamesPath = "/usr/lib/firedrill-container-names"
)

// Inspector shows a dry run the images of a cluster. It builds and pulls nothing, and also works without an engine.
type Inspector interface {
	// Inspect calls look with the images, which are valid until it returns.
	Inspect(ctx context.Context, of *layout.Cluster, look func(Images))
}

// Images are the images of a cluster, as far as they exist.
type Images struct {
	Host, Workstation Image
	// Lacks reports whether Rack.SaveImage would fail with ErrNoImage. Without an engine it reports false.
	Lacks func(ctx context.Context, name string) bool
	// Has is the opposite of Lacks, but also reports false without an engine.
	Has func(ctx context.Context, name string) bool
	// EtcdIsChosen reports whether a flag has chosen the version of etcd, which then replaces that of the nodes.
	EtcdIsChosen bool
	// Etcd runs etcd, etcdctl or etcdutl of the chosen version, and returns both its outputs, whatever its exit status. The
	// error is fs.ErrNotExist if that version has no such program. It may run on this machine, so ask only for help.
	Etcd func(ctx context.Context, argv ...string) (string, error)
	// EtcdWithConfig runs that etcd with a configuration file of this content, which must be one that etcd refuses.
	EtcdWithConfig func(ctx context.Context, config []byte) (string, error)
}

// Image is the image of the hosts or of the workstation, without firedrill and etcd.
type Image struct {
	Programs []string // that Debian's packages bring in any case
	Built    bool     // the engine has all its layers
	Unseen   string   // the user's base image or Dockerfile, if the engine lacks its layer
	// Run runs a command in a container without a network, which has the layers that exist. It is nil if none does.
	Run func(context.Context, Command) (output string, code int, err error)
}

// Command is a command that runs in an image, as root.
type Command struct {
	Argv  []string
	Files func(io.Writer) error // writes an archive, which is unpacked in Dir; nil: none
	Dir   string
}
