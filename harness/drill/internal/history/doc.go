// Package history determines whether a recovered cluster continues its history from before the fault, or has a new one that was
// created from a backup or a single survivor.
//
// It is needed only for runbooks and teams. A built-in procedure declares this in harness.Step.Replaces.
package history
