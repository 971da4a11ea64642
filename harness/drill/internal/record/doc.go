// Package record keeps what happens during a drill in its run directory: the evidence that the checks judge, the timeline
// with the drill's one clock, the transcript and etcd's logs. No other package stores evidence: collectors hand their values
// to the Recorder, which masks the passwords in them, and withholds a user's data.
//
// Each file is compared with what was written to it before a drill is judged, because a runbook may reach it.
package record
