// Package manual is a recovery by typed commands: those of the user's runbook, or those of a team on a game day (package
// team). Commands reach the hosts through the bastion, so the drill can record each of them.
//
//	recordcommand.go     records each command of a runbook or a team
//	operations.go        carries out the commands
//	etcd.go              starts and stops etcd
//	recovery.go          infers from the commands where clients go, and when a new history begins
//	desk.go              the operator's tools, certificates, addresses and backups
//	leftrunning.go       jobs that a recovery leaves running
//	runbook.go           runs the user's program
//	runbookoutput.go     records its output
//	runbookinterrupt.go  interrupts it
//	runbookhide.go       hides the evidence from it
package manual
