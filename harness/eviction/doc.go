// Package eviction ends all processes that match a rule.
// This package is for firedrill's own use.
//
// It opens a handle to each process (a pidfd) before it looks at it, so a process ID that
// the kernel has given away again is never mistaken, and waits for the end by that handle.
// Processes that are started meanwhile are found by the next look. End returns when a look
// finds none.
//
// It is apart because hosts that are processes and the operator's own programs both end like this. It needs Linux.
package eviction
