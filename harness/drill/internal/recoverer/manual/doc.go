// Package manual is a recovery by typed commands: those of the user's runbook, or those of a team on a game day (package
// team). Commands reach the hosts through the bastion, so the drill can record each of them.
package manual
