package command

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
)

// Operates reports whether a line is an operation by which the drill itself changes the cluster, such as `firedrill host heal`.
func Operates(line string) bool {
	return slices.ContainsFunc(operation.Table, func(op operation.Operation) bool {
		changes := op.Effect == operation.Changes || op.Effect == operation.WritesFiles
		return changes && op.Command != "" && strings.HasPrefix(line+" ", "firedrill "+op.Command+" ")
	})
}

// NamesRepair reports whether a line has a command that is known to change a cluster. Unlike Changes, it is false for an
// unknown command. host is "" for a line that ran on no host.
func NamesRepair(host, line string) bool {
	return slices.ContainsFunc(shellscan.Calls(line), func(c shellscan.Call) bool {
		repairsCluster := c.Is(shellscan.AddsMember, shellscan.ChangesMember, shellscan.RemovesMember, shellscan.PutsKeys, shellscan.DeletesKeys, shellscan.Maintains)
		repairsHost := c.Is(shellscan.Removes, shellscan.Moves, shellscan.Starts, shellscan.Restarts, shellscan.Stops, shellscan.Kills, shellscan.Reboots, shellscan.ChangesFirewall)
		return repairsCluster || (host != "" && repairsHost)
	})
}
