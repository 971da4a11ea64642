// Package crew runs goroutines, waits for them, and keeps their panics from ending the process.
//
// An unrecovered panic exits the program with code 2, which means "inconclusive", and leaves every host running. So each
// goroutine that runs faults, steps, sinks or callbacks either belongs to a Crew, whose Wait re-raises the panic in the waiting
// goroutine, or uses Caught, which returns an error. Either way the drill ends with an internal error.
//
// The package is separate because drills, their traffic, observers, faults and hosts all start goroutines.
package crew
