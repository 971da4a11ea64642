// Package watchdog decides when a host must stop because the harness is gone. Containers and pods outlive the harness, and
// they may serve a user's production data.
//
// The harness sends a heartbeat through each agent's session. The agent stops its host when it has received nothing for
// Timeout. It does not rely on the end of the session, because a remote engine does not notice that its client has vanished.
// The watchdog runs from the host's boot, so it also covers a harness that dies before it has opened a session.
//
// A host cannot tell a dead harness from a suspended one. So the agent closes its session before it stops anything. A harness
// that resumes then finds that the agent is lost, and ends without a verdict.
//
// A host with a user's data also erases its disk: see MarkForErasure. A host that is off cannot do that, and neither can one
// that ends with the harness. For those, the runtime starts a process on the harness's machine: see owner.Cleaner.
//
// The package is apart from harness/internal/agent because drills and runtimes call Keep.
package watchdog
