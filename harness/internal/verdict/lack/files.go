package lack

import "github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"

var (
	credentials = lazyregexp.New(`/\.(ssh|aws|kube)/`)
	// containerFiles matches the paths by which a node reaches the file system of a container.
	containerFiles = lazyregexp.New(`^/(proc/\d+/(root|cwd)|(run|var/run|var/lib)/containerd)(/|$)`)
)

// NamesCredentials reports whether a text has the path of a user's credentials.
func NamesCredentials(text string) bool { return credentials.MatchString(text) }

// IsInContainer reports whether a node's path leads into a container. The simulated kubelet has no such paths.
func IsInContainer(path string) bool { return containerFiles.MatchString(path) }
