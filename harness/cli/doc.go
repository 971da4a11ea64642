// Command firedrill breaks a real etcd cluster in a documented way, recovers it with the documented procedure, and verifies the
// result.
//
// This package defines the flags, the help and the exit codes: 0 Held, 1 Violated, 2 Inconclusive, 3 internal or usage error.
// Each command is in a file named after it. The work is done by the packages under internal, harness/drill and reports/render.
//
// The commands for a runbook or a game day's shell are in internal/drillclient.
//
// The same binary also runs as the agent on every host, and as etcd, etcdctl or etcdutl when invoked under one of those names.
// See package multicall.
package cli
