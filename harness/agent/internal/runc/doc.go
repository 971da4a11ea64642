// Package runc stands between containerd and runc on a real node. It fits each container to the node, and reports etcd's to
// the agent. The manifests and the images stay unchanged.
package runc
