// Package traced finds the commands that led a script to its end, among its last traced commands. Both a running drill and
// the judging of stored evidence use it, so it sees no machine.
package traced
