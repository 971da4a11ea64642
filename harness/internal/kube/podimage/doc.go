// Package podimage knows which programs the etcd and Kubernetes images contain, and builds stub images for a drill's Kubernetes
// nodes.
//
// The stub images contain only symlinks. The programs are in directories of the node that are mounted read-only into each
// container, so a drill does not have to extract them.
//
// For an image whose contents are unknown, the simulated `crictl exec` runs the host's programs. The text of `sh -c` then sees
// the host's paths.
package podimage
