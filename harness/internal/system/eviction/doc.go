// Package eviction kills all processes that match a rule.
//
// It opens a pidfd for each process before inspecting it, so a reused process ID cannot be mistaken for the original process,
// and uses the pidfd to wait for the exit. End scans /proc repeatedly to catch processes that start in the meantime, until a
// scan finds none.
//
// The package is separate because both the process runtime and the operator's programs need it. It requires Linux.
package eviction
