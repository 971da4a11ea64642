// Package drillclient implements the commands that call a running drill from a runbook or a game day's shell. Most are
// generated from the table in harness/internal/wire/operation, which harness/internal/wire/bastion re-exports.
package drillclient
