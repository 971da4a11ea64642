// Package harness holds the nouns of firedrill: the words that scenarios, procedures, faults, trials and checks are written
// in.
//
// A drill reads: given a cluster, under traffic, break it, recover it; promises must hold, and hazards are measured. Each of
// these words is a type here.
//
//	Host       a machine with its own disk and at most one etcd
//	Runtime    where hosts come from; Rack, the hosts of one cluster and their network
//	Selector   the hosts that a fault or a step is for, resolved when it is used
//	Fault      damages a cluster and leaves it damaged
//	Procedure  the runbook under test: named Steps, each a command that an operator could type
//	Site       what an on-call engineer has during the recovery: hosts, backups, a shell
//	Trial      something done to the recovered cluster to learn more
//	Evidence   all that a drill observed; its Ledger is what clients were told
//	Check      a pure function from evidence to a result
//	Verdict    Held, Violated or Inconclusive
//
// This package has the shared types, and depends on no implementation. So a procedure, which is written against Site,
// cannot see the ledger, and a check, which is written against Evidence, can be repeated years later.
package harness
