// Package record writes what happens during a drill to its run directory: the evidence for the checks, the timeline, the
// transcript and etcd's logs. It also provides the clock for all timestamps. Other packages pass their observations to the
// Recorder, which masks passwords and redacts the data of a user's snapshot.
//
// A runbook could modify these files, so each one is verified against what was written before the checks run.
package record
