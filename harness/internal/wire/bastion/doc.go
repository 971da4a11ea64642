// Package bastion gives an operator's machine access to the hosts of a drill through a Unix socket. It serves the operator's
// own runbooks, in any language, and the shells of a game day.
//
//	user's runbook (sh, python, …)
//	  └─ firedrill host exec m1 -- CMD ──unix socket──▶ Server ──▶ Estate, the drill's
//	       (Do, Copy)
//
// A call is one connection: a line of JSON, then the streams and the exit code of a command
// (harness/internal/wire/relay). Each verb is an entry of the table in harness/internal/wire/operation. Only the owner
// of the socket's file can call.
//
// On a game day, each shell keeps a Join call open for as long as it runs. A game day's socket has a distinct file name, so
// that shells can discover it.
//
// etcd's tools run on the operator's machine. They report their arguments and exit status to the bastion (see Main and Tool),
// so that the drill can record them. Without a bastion they run unrecorded.
//
// In system containers a runbook uses ssh, and the drill only records the commands (harness/internal/wire/realstep). The agent
// of each host forwards those calls (see Answer).
//
// One environment variable holds the socket's path, and another the name of the person who runs the commands. Neither gives
// access to the operation log or the evidence: an Estate exposes only what an on-call engineer could see.
//
// The package is separate from the drill so that the command line does not need etcd, and so that
// it can be tested alone. It does not import drills, agents, runtimes or clients.
package bastion
