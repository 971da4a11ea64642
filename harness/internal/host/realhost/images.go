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
	// ReadImages calls read with the container engine, or with nil if there is none. The engine is valid only during the call.
	ReadImages(ctx context.Context, read func(layout.Engine))
}

// Files of a host with Docker, for package runc.
const (
	// ContainerShim is mounted over the etcd of a user's image, and reports each start.
	ContainerShim = "/usr/lib/firedrill-etcd-shim"
	// ChosenEtcdPath contains the name of the member's image, if the etcd binary in that image is to be replaced by the
	// drill's.
	ChosenEtcdPath = "/usr/lib/firedrill-etcd-is-chosen"
	// BuildSumsPath has the checksums of the files from which the images of Compose were built. docker-command.bash reads it.
	BuildSumsPath = "/usr/lib/firedrill-build-sums"
	// ContainerNamesPath lists names of the host that Docker must resolve to etcd's container for other containers.
	ContainerNamesPath = "/usr/lib/firedrill-container-names"
)

// Inspector lets a dry run examine a cluster's images. It builds and pulls nothing, and also works without a container engine.
type Inspector interface {
	// Inspect calls look with the images, which are valid until it returns.
	Inspect(ctx context.Context, of *layout.Cluster, look func(Images))
}

// Images are the images of a cluster, as far as they exist.
type Images struct {
	Host Image
	// Lacks reports whether Rack.SaveImage would fail with ErrNoImage. Without an engine it reports false.
	Lacks func(ctx context.Context, name string) bool
	// Has is the opposite of Lacks, but also reports false without an engine.
	Has func(ctx context.Context, name string) bool
	// EtcdIsChosen reports whether a flag selected an etcd version, which then overrides the version on the user's nodes.
	EtcdIsChosen bool
	// Etcd runs the chosen etcd with these arguments, and returns its combined output regardless of the exit status. It may run
	// directly on this machine, so use it only to print the version or the help text.
	Etcd func(ctx context.Context, args ...string) (string, error)
	// EtcdWithConfig runs the chosen etcd with this configuration file. The configuration must be invalid, so that no server
	// starts.
	EtcdWithConfig func(ctx context.Context, config []byte) (string, error)
}

// Image is the image of the hosts, without firedrill and etcd.
type Image struct {
	Programs []string // the programs that the Debian packages always install
	Built    bool     // the engine has all its layers
	// Run runs a command in a container without a network, created from the layers that are already built. Run is nil if there
	// are none.
	Run func(context.Context, Command) (output string, code int, err error)
}

// Command is a command that runs in an image, as root.
type Command struct {
	Argv  []string
	Files func(io.Writer) error // writes an archive, which is unpacked in Dir; nil: none
	Dir   string
}
