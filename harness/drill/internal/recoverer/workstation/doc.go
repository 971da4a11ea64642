// Package workstation runs the user's unchanged runbook on real hosts, and records what it does. Package manual draws the
// conclusions.
//
//	load.go         reads and checks the runbook before the drill
//	workstation.go  equips the workstation and the hosts, and takes their calls
//	runbook.go      runs a script, a playbook or a page
//	shell.go        runs one program on one machine
//	trace.go        reads the commands that bash reports, and makes steps of them
//	posix.go        makes sh report its commands too
//	failure.go      says where a runbook failed
//	recent.go       keeps the last commands of a script, each with its own output
//	ansible.go      reads Ansible's errors
//	files           the scripts on the machines, and the plugin for Ansible
//
// Steps come from three sources: the ForceCommand of sshd (package bastion), the plugin, and bash's DEBUG trap.
package workstation
