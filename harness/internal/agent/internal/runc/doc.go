// Package runc is a wrapper that containerd calls instead of runc, on Kubernetes nodes and on hosts with Docker. It adapts each
// container's configuration to the host, and reports events of etcd's container to the agent. Manifests and images are not
// modified.
package runc
