// Package terminal prints a drill's progress and result, and decides how much of them fits the output.
//
// A terminal gets colours, its own width, and the steps of the recovery. A file or a pipe gets only the phases, so that a CI
// log stays short. Both get the short result, and --verbose prints everything.
package terminal
