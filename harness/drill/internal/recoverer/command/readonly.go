package command

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// Changes reports whether a call changes a host or the clients' endpoints.
func Changes(c bastion.Call) bool {
	if step, ok := realstep.Of(c); ok {
		return stepChanges(step)
	}
	op := operation.Of(c.Verb)
	if op.Effect == operation.RunsCommand {
		return mayChange(Calls(c))
	}
	return op.Effect != operation.Reads
}

// Calls returns the calls of programs in an operation that runs its arguments.
func Calls(c bastion.Call) []shellscan.Call {
	return shellscan.Of(c.Args[operation.Of(c.Verb).Hosts():])
}

// TouchesDisk reports whether a call may overwrite data on its host.
func TouchesDisk(c bastion.Call) bool {
	return Host(c) != "" && Changes(c) && operation.Of(c.Verb).Effect != operation.Changes
}

// stepChanges reports whether a step in a system container may change something.
func stepChanges(s realstep.Step) bool {
	switch s.Kind {
	case realstep.Note:
		return false
	case realstep.ModuleTask:
		return !shellscan.OfModule(s.Command).ReadOnly()
	case realstep.Typed: // the lines of a shell that it opens are steps of their own
		return mayChange(slices.DeleteFunc(shellscan.Calls(s.Command), func(c shellscan.Call) bool { return c.Is(shellscan.OpensShell) && !c.Fed }))
	default:
		return mayChange(shellscan.Calls(s.Command))
	}
}

// mayChange reports whether any local call may change something. Calls made through ssh are separate steps on the remote host.
func mayChange(calls []shellscan.Call) bool {
	return slices.ContainsFunc(calls, func(c shellscan.Call) bool { return c.Host == "" && !c.ReadOnly() })
}
