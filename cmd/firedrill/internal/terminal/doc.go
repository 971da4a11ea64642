// Package terminal prints a drill's progress and result, and decides how much of them fits the output.
//
// A terminal gets colours, its own width and the short form. A file or a pipe gets everything, because programs and CI
// logs read it.
package terminal
