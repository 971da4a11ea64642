// Package recovery holds the procedures under test, one file for each system that
// documents them. A procedure lists its steps and runs nothing: each step is a command
// that an operator could type, with the place in the document that asks for it.
//
// A procedure cannot access the operation log, the traffic or a runtime: it knows only as much as an on-call engineer.
package recovery
