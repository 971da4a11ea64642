// Package agent is the program that runs on a host, and the client to it.
// This package is for firedrill's own use.
//
// On the host, the Agent answers requests. Its kubelet (internal/kubelet) runs etcd from the manifest at
// harness.ManifestPath, and its shell (internal/shell) runs scripts and commands. The agent itself transfers files. Its
// root is that of its chroot or container, so paths in steps, flags and manifests mean the host's.
//
// On our side, Host is that machine for its whole life. It implements harness.Host over any
// Power, which is all that a runtime has to provide:
//
//	runtime ── Power ──▶ NewHost ══ session ══▶ Agent ──▶ etcd
//
// A session is any byte stream: a process's standard streams, or an attached exec and a
// socket inside a container (RunOnSocket, Attach). It needs no port and no token, and works
// through a remote engine. It begins with one line of text, so that an engine's error
// message is quoted and not taken for a protocol. Then yamux multiplexes it: each request is
// a stream, with the input and output of harness/relay.
//
// The harness sends a heartbeat through the session. Without it an agent stops its host: see harness/internal/host/watchdog.
//
// On a real host (realhost.Host) the same agent has another supervisor: internal/systemd, which watches an etcd that it
// does not start. Its session also carries connections to the host (Dial) and calls from it (HandleCalls).
//
// The package is apart from the runtimes because they all use it. It does not import them, the
// ledger, or an etcd client: whether etcd serves is for clients to say.
package agent
