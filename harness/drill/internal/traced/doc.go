// Package traced analyses the end of a shell script's execution trace, to find the commands that made the script fail or exit.
// It accesses no hosts, so it works for both a running drill and stored evidence.
package traced
