// Package runbook reads a user's runbook for a drill with --cluster: its kind, its project, and the machines that it runs on.
// Its subpackages parse Markdown runbooks and shell commands.
//
// It runs nothing, and does not import the drill packages. Package workstation runs a runbook.
package runbook
