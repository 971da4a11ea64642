// Package history recognises when a recovered cluster's history began: whether it is the one of before the strike,
// or another one that was made from a backup or from one survivor.
//
// A documented step says so itself (harness.Step.Replaces). This is for manual recoveries.
package history
