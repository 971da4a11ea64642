// Package scenarios is the catalogue of documented disasters, with one file per source document. It also defines the controls:
// deliberately faulty drills that a check must detect.
//
// Scenarios run on processes, containers and pods, except that pods have no network or disk faults. All and Controls are
// explicit lists, in the order in which they are shown.
package scenarios
