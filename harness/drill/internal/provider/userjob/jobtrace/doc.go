// Package jobtrace logs the commands of a backup job's scripts, and reads that log. Unlike a runbook, a job writes its trace to a
// file, because a Pod has no connection to the drill. Package traced chooses the command at fault.
package jobtrace
