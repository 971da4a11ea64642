// Package outline writes a runbook from the steps of a scenario's own procedure: a POSIX sh
// script that does what the steps do, as a first version for a team that has no runbook.
// Each step names the place in the document that asks for it. Commands for hosts go through
// `firedrill host …`. Addresses, the token and what earlier steps printed are variables.
//
// It is separate from render because its output is run, not read. A test compares the script
// with the steps, command by command.
//
// It runs nothing and reads no file.
package outline
