// Package container is the runtime that runs a drill's hosts as containers. By default, each host is one container whose main
// process is firedrill's agent.
//
// The default image contains only the firedrill executable. It is generated and loaded into the container engine, so no
// registry is needed. If the user chooses an image, the executable is added to that image.
//
// A rack is the set of one drill's hosts, on a network with its own subnet. Each host name has a fixed IP address, and a fixed
// port on 127.0.0.1 through which the harness reaches its etcd; the engine would otherwise assign new ones at each restart. The
// harness reaches the agent through docker exec and a socket inside the container, which requires no port or token.
//
// System containers ("real hosts" in identifiers) run systemd, started by harness/internal/agent/internal/boot. Their network is closed,
// meaning that even the engine's machine has no route to it, and carries only a tunnel between them. The harness reaches their
// etcd through the agent. Shared volumes hold the firedrill executable and a template of the root file system. A container can
// be reused for a later host: see ReuseContainers.
//
// A drill that starts from the user's snapshot gets a private rack (see BuildPrivate). Its network is closed too,
// and its loopback ports accept only this user.
//
// Every resource of a drill is labelled with the drill's ID, and a lock file shows whether the drill is still running (see
// harness/internal/system/owner). Sweep removes the resources of drills that are no longer running. RemoveKilled does the same for killed
// drills, when a new drill starts.
//
// Networks and containers are created by testcontainers-go, one of the libraries that the
// project is built on. The engine's client does what the library does not offer.
//
// This is the only package through which the harness uses the user's container engine.
//
// # Images of system containers
//
// The first drill builds the images from Debian's mirror, or the user's own.
//
//   - If the default base image cannot be pulled, it is built from the mirror of this machine's apt. That image is never removed.
//   - Ansible's collections are fetched for the first runbook that uses Ansible. If that fails, the drill warns and continues.
//   - Hosts get no proxy.
//   - Images are kept for 30 days after their last use, and the shared volumes `firedrill-programs-…` and `firedrill-template-…`
//     for an hour. `firedrill clean` and later drills remove older ones.
//
// If a unit's sandbox names a path that a host lacks, firedrill creates that path as an empty directory. User and group IDs must
// be below 2²⁷.
package container
