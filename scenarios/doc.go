// Package scenarios is the catalogue: the documented disasters, with one file for each source document, and the controls,
// which a check must catch.
//
// Scenarios run on processes, containers and pods, except that pods have no network or disk faults. All and Controls are
// explicit lists, in the order in which they are shown.
package scenarios
