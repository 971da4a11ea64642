// Package docker observes etcd on a host that runs it in a Docker container.
//
// As in package systemd, the etcd binary is replaced by a shim that reports to the agent; package runc mounts the shim over the
// binary in a user's image. The Watcher therefore sees every start, even through a shell or an init process, and can read the
// data directory before etcd modifies it. Package runc reports signals and exits.
//
// Container state is read from dockerd's files instead of its API. The files determine what starts at the next boot, and an API
// request would activate a stopped dockerd through docker.socket. Source references are to moby/moby 20.10.
package docker
