// Package crew keeps a panic from ending the process: it waits for goroutines, and turns panics
// into errors.
// This package is for firedrill's own use.
//
// A panic that leaves its goroutine ends the program with exit code 2, which means
// "inconclusive", and leaves every host running. So each goroutine that runs faults, steps,
// sinks or callbacks belongs to a Crew, whose Wait panics instead, or uses Caught, which returns
// an error. Either way the drill ends as a fault of the harness.
//
// The package is separate because drills, their traffic, observers, faults and hosts all start goroutines.
package crew
