// Package schedule generates, reads, prints and shrinks the schedules of `firedrill chaos`. Its Model decides which event may
// come next. It touches no host, so all of it is tested without one.
package schedule
