package container

import "io"

// DefaultBaseImage is the default for Options.BaseImage.
const DefaultBaseImage = "debian:bookworm-slim"

// Options configures a Runtime. The zero value is ready to use. If BaseImage is set, or EtcdBin without EtcdVersion, the
// runtime creates only system containers.
type Options struct {
	// Image is the etcd image for the hosts, named as for `docker run`, and pulled if needed. System containers use only its
	// etcd binaries. The default is an image that contains only the firedrill binary.
	Image string
	// BaseImage is the Debian image on which system containers, including the workstation, are built. It is pulled if needed.
	// The default is DefaultBaseImage.
	BaseImage string
	// EtcdBin is a directory with etcd, etcdctl and optionally etcdutl, for system containers. It takes precedence over Image.
	EtcdBin string
	// EtcdVersion is the etcd release that all hosts run, regardless of their images. EtcdBin must contain its static binaries;
	// if EtcdBin is empty, the built-in etcd is used.
	EtcdVersion string
	// NoUserNamespace runs system containers without user namespaces. Their root user then cannot mount file systems or
	// configure firewalls.
	NoUserNamespace bool
	// Progress, if not nil, receives progress messages while the images of system containers are pulled and built.
	Progress io.Writer
}
