// Package delay computes how much overload delayed the local machine between two moments. All verdicts that depend on
// harness.MachineRecord go through this package, so that a failure is attributed to overload only if the delay occurred at the
// same time and was long enough. Its functions depend only on their arguments.
package delay
