// Package workstation runs the user's unchanged runbook in system containers, and records what it does. Package manual
// interprets the recorded steps.
//
// Steps come from three sources: sshd's ForceCommand (package bastion), the Ansible callback plugin, and bash's DEBUG trap.
//
// The package also detects dependencies of the runbook that the drill's machines do not have. Hooks on the machines and error
// messages yield candidates, called sightings. Package lack confirms them, and the runbook's last commands show which of them
// caused a failure.
package workstation
