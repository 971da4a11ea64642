// Package realstep defines how system containers, including the workstation, report a runbook's steps to the drill. The drill
// records these steps but does not run them.
package realstep
