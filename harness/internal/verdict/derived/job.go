package derived

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// maxJobMessage is how many characters of a command's error a job's failure has.
const maxJobMessage = 600

// JobFaults returns a backup job's record in which each traced failure names the command at fault. Evidence of older versions
// has no commands, and keeps the line that it names.
func JobFaults(job *harness.BackupJobRecord) *harness.BackupJobRecord {
	if job == nil || (job.Failure == nil && job.FailureAfter == nil) {
		return job
	}
	job = new(*job)
	job.Failure, job.Trace = withFault(job.Failure, job.Trace)
	job.FailureAfter, job.TraceAfter = withFault(job.FailureAfter, job.TraceAfter)
	return job
}

func withFault(f *harness.JobFailure, trace *harness.JobTrace) (*harness.JobFailure, *harness.JobTrace) {
	if f == nil || trace == nil || len(trace.Commands) == 0 {
		return f, trace
	}
	script := traced.Script(trace.Commands)
	trace = new(*trace)
	trace.Sightings = slices.DeleteFunc(slices.Clone(trace.Sightings), func(s harness.Sighting) bool {
		return s.Probe && !script.EndedForProbe(s.Line) // the program was optional
	})

	fault, ok := script.Fault(trace.WroteNothing)
	if !ok {
		return f, trace
	}
	c := fault.Command
	trace.Line = c
	trace.Line.Failed = c.Failed && !fault.Guard

	at := location.Parse(c.Place).Innermost()
	f = new(*f)
	f.File = at.File
	f.Line = at.Line
	f.Command = words.Clip(strings.Join(strings.Fields(c.Text), " "), maxText)
	f.CommandExitCode = c.ExitCode
	f.InPipe = c.InPipe && f.ExitCode == 0
	f.Output = cmp.Or(words.ClipMiddle(strings.ReplaceAll(fault.Message, "\n", " "), maxJobMessage), f.Output)
	if fault.Message != "" {
		f.FirstError = words.FirstError(c.Output)
	}
	return f, trace
}
