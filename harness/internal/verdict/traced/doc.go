// Package traced analyses the trace of a runbook or of a backup job, to find the commands that made the script fail or exit.
// It accesses no hosts, so it works for both a running drill and stored evidence.
package traced
