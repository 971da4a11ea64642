// Package operation holds the table of operations: everything that a runbook, or a shell on a game day, can ask of a
// drill. An entry yields the check of the arguments (harness/internal/wire/bastion), the command with its help (harness/cli), and
// the way in which the drill records the call.
//
// To add an operation, add an entry to Table, and its handler to harness/drill/internal/recoverer/manual/handlers.go. A
// test there reports a missing one. The handlers are not in the table, because the bastion must not import the drill.
package operation
