package workstation

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	probed = lazyregexp.New(`^(?:sudo )?(?:command -v|which|type) ([\w.-]+)[^;\n]*$`)
	// silencedPipe matches a single pipeline whose first program's errors are redirected.
	silencedPipe = lazyregexp.New(`^([\w./-]+) [^;|\n]*2>[^;|\n]*(?:\|[^;|\n]+)*\s*$`)
	lastProgram  = lazyregexp.New(`(?:^|[;\n]|&&|sh -c ['"])\s*([\w./-]+)(?: [^;\n'"]*)?['"]?\s*$`)
)

// silentlyMissed returns the program that a step may have missed without a message: in a probe, or in sh behind 2>/dev/null.
func (r recorded) silentlyMissed() []harness.Sighting {
	m := probed.FindStringSubmatch(r.step.Command)
	if m == nil && r.isTask() {
		m = silencedPipe.FindStringSubmatch(r.step.Command)
	}
	if m == nil && r.record.Output.ExitCode == exitNotFound {
		m = lastProgram.FindStringSubmatch(r.step.Command)
	}
	if m == nil {
		return nil
	}
	s := r.sighting()
	s.Missing.Kind, s.Missing.Name, s.Missing.At, s.Probe = harness.LacksProgram, m[1], r.record.At, true
	return []harness.Sighting{s}
}
