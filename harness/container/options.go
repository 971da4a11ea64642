package container

import "io"

// DefaultBaseImage is the image on which real hosts are built, unless Options names another.
const DefaultBaseImage = "debian:bookworm-slim"

// Options are the settings of a runtime. The zero value is ready to use. With BaseImage, or with EtcdBin and no
// EtcdVersion, the runtime makes only real hosts.
type Options struct {
	// Image is the etcd image that hosts have, as `docker run` takes it; it is pulled if need be. Real hosts get only
	// etcd's programs out of it. "" means our own binary and nothing else.
	Image string
	// BaseImage is the Debian image on which real hosts and the workstation are built; it is pulled if need be. "" means
	// DefaultBaseImage.
	BaseImage string
	// EtcdBin is a directory from which real hosts get etcd, etcdctl and, if it is there, etcdutl. It wins over Image.
	EtcdBin string
	// EtcdVersion is the release of etcd that all hosts get, whatever their images have. Its static programs are in EtcdBin, or
	// else in our own binary.
	EtcdVersion string
	// NoUserNamespace keeps real hosts out of user namespaces. Their root then lacks the capabilities for mounts and firewalls.
	NoUserNamespace bool
	// Progress gets lines for people while the images of real hosts are pulled and built. nil means silence.
	Progress io.Writer
}
