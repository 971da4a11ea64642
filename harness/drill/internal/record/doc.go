// Package record keeps what happens during a drill in its run directory. No other package stores evidence: collectors
// hand their values to the Recorder.
//
//	evidence.go    every fact that the checks judge
//	timeline.go    the events, and the drill's one clock
//	transcript.go  the steps of a procedure, and the commands of a runbook or a team
//	hostlog.go     etcd's logs
//
// Each file is compared with what was written to it before a drill is judged, because a runbook may reach it.
package record
