// Package agent implements the program that runs on each host of a drill, and its client.
//
// On the host, Agent serves requests. A simulated kubelet (internal/kubelet) runs etcd from the manifest at
// harness.ManifestPath, a built-in shell (internal/shell) runs scripts and commands, and the agent itself transfers files. The
// agent runs inside the host's chroot or container, so paths in steps, flags and manifests refer to the host's file system.
//
// In the harness, Host represents that machine from creation to destruction. It implements harness.Host on top of Power, the
// only interface that a runtime has to provide:
//
//	runtime ── Power ──▶ NewHost ══ session ══▶ Agent ──▶ etcd
//
// A session is the connection between Host and Agent. It can be any byte stream: a process's standard streams, or a docker exec
// that is relayed to a socket in the container (RunOnSocket, Attach). It needs no port or token, and works through a remote
// container engine. It begins with a line of text, so that an error message from the engine can be reported instead of being
// parsed as protocol data. After that, yamux multiplexes the session: each request is one stream, with input and output framed
// by harness/internal/wire/relay.
//
// The harness sends a heartbeat through the session. Without it an agent stops its host: see harness/internal/host/watchdog.
//
// In a system container (realhost.Host), the agent uses another supervisor, such as internal/systemd, which observes etcd but
// does not start it. There the session also carries connections to the host (Dial) and from the host (HandleCalls).
//
// The package is separate from the runtimes because they all use it. It imports no runtime, operation log or etcd client: only
// the drill's clients determine whether etcd is available.
package agent
