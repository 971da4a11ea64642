// Package workstation runs the user's unchanged runbook on real hosts, and records what it does. Package manual draws the
// conclusions.
//
// Steps come from three sources: the ForceCommand of sshd (package bastion), the plugin, and bash's DEBUG trap.
//
// It also finds the machines' lacks. Hooks on the machines and error messages give sightings, package lack confirms them, and
// the runbook's last commands tell which of them it failed for.
package workstation
