// Package eviction ends processes: all that match a rule, or a user's program when firedrill ends.
//
// End opens a pidfd for each process before inspecting it, so a reused process ID cannot be mistaken for the original process,
// and uses the pidfd to wait for the exit. It scans /proc repeatedly to catch processes that start in the meantime, until a
// scan finds none.
//
// The package is separate because both the process runtime and the operator's programs need it. End requires Linux.
package eviction
