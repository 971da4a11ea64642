// Package container makes hosts out of containers. A container is a host for its whole
// life, and its first process is the agent.
//
// The image is our own executable and nothing else. We make it and load it into the
// engine, so no registry is needed. An image of the user's choice gets our executable
// beside its own programs.
//
// A rack is a network with its own subnet. Each host name keeps one address there, and
// one port on 127.0.0.1 by which the harness reaches its etcd, because an engine would
// choose new ones whenever a host restarts. A host's agent is reached by an attached exec
// and a socket within the container: no port, no token.
//
// Real hosts have systemd as their first process, after harness/agent/internal/boot. Their network is closed, and carries
// only a tunnel among them. The harness reaches their etcd through the agent. Shared volumes hold our executable and the
// template of their disks. Their containers can outlive them: see ReuseContainers.
//
// A drill that starts from the user's snapshot gets a private rack (see BuildPrivate). Its network is closed too,
// and its loopback ports accept only this user.
//
// Everything that we make for a drill has the drill's ID as a label, and a lock says whether the
// drill lives (see harness/owner). Sweep removes what dead drills left, and RemoveKilled, when a
// drill begins, what killed ones left.
//
// Networks and containers are created by testcontainers-go, one of the libraries that the
// project is built on. The engine's client does what the library does not offer.
//
// It is apart because it is the only package that speaks to an engine.
package container
