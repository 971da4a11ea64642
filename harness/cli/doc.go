// Package cli is the command firedrill. It defines the flags, the help and the exit codes: 0 passed, 1 failed, 2 inconclusive,
// 3 internal or usage error. Each command is in a file named after it. The work is done by the packages under internal,
// harness/drill and reports/render. The commands for a runbook or a game day's shell are in internal/drillclient.
//
// The package is under harness so that it can import harness/internal. Only cmd/firedrill and its drilltest import it.
package cli
