// Package sweeprun turns a snapshot policy into drills, and runs them: it chooses the scenarios, checks the disk space,
// makes the datasets and prints the progress. It keeps the values of the runbook's variables and input out of the results.
//
// harness/sweep, which knows no scenarios and no runtimes, orders the runs and stores their results.
package sweeprun
