// Package datedname finds the time in the path of a backup, and writes the path that a run at another time would have used. It
// compares the path with the time of the run, and never reads the job's script.
package datedname
