package workstation

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// silentlyMissed returns the program that a step may have failed to find without printing an error: in a test such as `command
// -v`, or in sh with 2>/dev/null. For a failed module of Ansible, it is the program of the system that the module manages.
func (r recorded) silentlyMissed() []harness.Sighting {
	calls := shellscan.Calls(r.step.Command)
	if len(calls) == 0 {
		return nil
	}
	call := calls[0]
	before := calls[:len(calls)-1]
	isPipeline := !slices.ContainsFunc(before, func(c shellscan.Call) bool { return c.Output != shellscan.Piped })
	program := ""
	switch {
	case r.step.Kind == realstep.ModuleTask:
		program = shellscan.SystemProgramOf(r.step.Command)
	case call.Is(shellscan.Probes) && traced.IsOneCommand(calls):
		program = shellscan.Last(call.Operands())
	case r.isTask() && isPipeline && call.Silenced:
		program = call.Path
	case r.record.Output.ExitCode == exitNotFound:
		call = calls[len(calls)-1]
		program = call.Path
	}
	if program == "" || !runsHere(call) {
		return nil
	}
	s := r.sighting()
	s.Missing.Kind = harness.LacksProgram
	s.Missing.Name = program
	s.Missing.At = r.record.At
	s.Probe = true
	return []harness.Sighting{s}
}

// runsHere reports whether a call of a step runs on the step's own host.
func runsHere(c shellscan.Call) bool { return c.Host == "" && c.Container == "" }
