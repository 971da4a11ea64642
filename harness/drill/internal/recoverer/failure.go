package recoverer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Failure says where a runbook failed.
type Failure struct {
	Where   string // the file and line, or the task; "" if unknown
	Said    string // a one-line reason; "" if the last line of output gives it
	Details string // extra lines to show after the output
	// Command is the command that failed, with all of its own output; nil: not known.
	Command *harness.StepFailure
}

// linesBefore is how many lines a failure shows before the last line of the output.
const linesBefore = 8

// lastOutput returns the end of what a failed step has printed, or "".
func (p *Procedure) lastOutput(step harness.StepRecord) string {
	printed := step.Output.Stdout + step.Output.Stderr
	if p.Failure.Command != nil {
		printed = p.Failure.Command.Output
	}
	printed = p.masked(printed)
	if strings.TrimSpace(printed) == "" {
		return ""
	}
	return lastLineFirst(printed)
}

// cause describes why a step failed, using its output.
func (p *Procedure) cause(step harness.StepRecord) string {
	cause := "it printed nothing"
	if output := p.lastOutput(step); output != "" {
		cause = "its last output was: " + output
	}
	if p.Failure.Said != "" {
		cause = p.Failure.Said + "\n" + cause
	}
	return cause + p.Failure.Details
}

// refusalOf says why a step refused to run. A line of a script follows the reason, because a long text is cut at its end.
func (p *Procedure) refusalOf(step harness.StepRecord) string {
	reason := words.LastLine(p.masked(step.Output.Stdout)) // the lines before it are in the transcript
	if c := p.Failure.Command; c != nil {
		reason = cmp.Or(words.LastLine(p.masked(c.Output)), reason) // a trap may have printed more after the exit
	}
	reason = cmp.Or(reason, lastLineFirst(p.masked(step.Output.Stdout+step.Output.Stderr)))
	if p.Failure.Where == "" {
		return describeStep(step) + ": " + reason
	}
	return strings.TrimSuffix(reason, ".") + "; at " + p.Failure.Where
}

// failureOf returns the command at which a step failed.
func (p *Procedure) failureOf(step harness.StepRecord, runbook bool) *harness.StepFailure {
	f := commandOf(step)
	if p.Failure.Command != nil {
		f = *p.Failure.Command
	} else if runbook {
		f = p.lastCall(step)
	}
	return new(p.Recorder.Shortened(f, p.Site.Backups.Store.Secrets.Redact))
}

func commandOf(s harness.StepRecord) harness.StepFailure {
	f := harness.StepFailure{Place: s.Place, Command: s.Command, Expanded: s.Expanded, Host: s.Host, Step: s.Number, Output: s.Output.Stdout + "\n" + s.Output.Stderr}
	if s.By == "" {
		f.Task = s.Name
	}
	if s.Error == "" {
		f.ExitCode = s.Output.ExitCode
	}
	return f
}

// lastCall guesses the failed command of a runbook whose lines are not traced. It returns the last recorded call if that call
// has the runbook's exit status, and otherwise the runbook as a whole.
func (p *Procedure) lastCall(runbook harness.StepRecord) harness.StepFailure {
	whole := commandOf(runbook)
	whole.Task = ""
	for _, s := range slices.Backward(p.Recorder.Evidence().Steps) {
		if s.By == "" {
			continue
		}
		if call := commandOf(s); s.At >= runbook.At && call.ExitCode == whole.ExitCode && (s.Error != "") == (runbook.Error != "") {
			return call
		}
		break
	}
	return whole
}

func (p *Procedure) masked(text string) string {
	return p.Recorder.Passwords.Output(p.Site.Backups.Store.Secrets.Redact(text))
}

// lastLineFirst returns the last line of output, which usually gives the reason for a failure, followed by a few preceding lines.
// The transcript has the full output.
func lastLineFirst(printed string) string {
	lines := linesOf(printed)
	if len(lines) == 0 {
		return "nothing"
	}
	last := lines[len(lines)-1]
	before := lines[:len(lines)-1]
	if len(before) == 0 {
		return last
	}
	return last + "\nbefore that:\n" + strings.Join(before[max(0, len(before)-linesBefore):], "\n")
}

// linesOf returns the lines that are not empty.
func linesOf(printed string) (lines []string) {
	for line := range strings.Lines(printed) {
		line = strings.TrimSpace(line)
		if line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}
