// Package podimage knows which programs the etcd and Kubernetes images contain, and builds stub images for a drill's Kubernetes
// nodes.
//
// The stub images contain only symlinks. The programs are in directories of the node that are mounted read-only into each
// container, so a drill does not have to extract them.
//
// `crictl exec` sees only the paths that the Pod mounts, and has only the programs of the image that the manifest names. Besides
// etcd's programs, the images of any registry have these:
//
//   - Kubernetes' after `etcd:3.5.21-0`, and the etcd project's from `etcd:v3.5.7`: none
//   - Kubernetes' from `etcd:3.4.9-0` to `etcd:3.5.21-0`: `sh`, and a `cp` for one file
//   - `etcd` without a tag, as with `--cluster kubeadm`: those of Kubernetes' image for the etcd that runs
//   - any other: firedrill does not know them, and runs the host's. The text of `sh -c` then sees the host's paths.
package podimage
