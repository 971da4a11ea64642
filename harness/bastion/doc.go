// Package bastion is the way from an operator's machine to the hosts of a drill: for a runbook of
// the operator's own, in any language, and for the shells of a game day.
// This package is for firedrill's own use.
//
//	user's runbook (sh, python, …)
//	  └─ firedrill host exec m1 -- CMD ──unix socket──▶ Server ──▶ Estate, the drill's
//	       (Do, Copy)
//
// A call is one connection: a line of JSON, then the streams and the exit code of a command
// (harness/relay). Each verb is an entry of the table in harness/internal/wire/operation. Only the owner
// of the socket's file can call.
//
// On a game day each shell takes part by a call that lasts as long as the shell (Join). The
// socket then has another name, by which shells find it.
//
// etcd's own tools run on the operator's machine. There they report to the bastion what they are
// asked to do, and how it ended (Main, Tool), so that it is recorded. Without a bastion they just
// run.
//
// On real hosts a runbook uses ssh, and the drill only records what runs there (harness/internal/wire/realstep). The agent of
// each host carries the calls (Answer).
//
// A program finds the socket by one environment variable; another has the name of the person who
// types. Neither leads to the ledger or the evidence: an Estate offers what an on-call engineer
// has.
//
// The package is separate from the drill so that the command line does not need etcd, and so that
// it can be tested alone. It does not import drills, agents, runtimes or clients.
package bastion
