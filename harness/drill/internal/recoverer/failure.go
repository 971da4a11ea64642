package recoverer

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Failure says where a runbook failed.
type Failure struct {
	Where   string // its file and line, or its task; "": not known
	Said    string // why, in one line; "": its last line says so
	Details string // lines that follow its output
	// Command is the command that failed, with all of its own output; nil: not known.
	Command *harness.StepFailure
}

// linesBefore is how many lines a failure shows before the last line of the output.
const linesBefore = 8

// cause returns what a step that failed has said.
func (p *Procedure) cause(step harness.StepRecord) string {
	printed := step.Output.Stdout + step.Output.Stderr
	if p.Failure.Command != nil {
		printed = p.masked(p.Failure.Command.Output)
	}
	cause := "it printed nothing"
	if strings.TrimSpace(printed) != "" {
		cause = "its last output was: " + endFirst(printed)
	}
	if p.Failure.Said != "" {
		cause = p.Failure.Said + "\n" + cause
	}
	return cause + p.Failure.Details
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

// lastCall returns the last call of a runbook whose lines are not traced, if the runbook ended as that call did. Otherwise it
// returns the runbook itself.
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
	return p.Recorder.Passwords.Text(p.Site.Backups.Store.Secrets.Redact(text))
}

// endFirst returns the last line of what was printed, which says why it ended, and then a few
// lines before it. The transcript has all of them.
func endFirst(printed string) string {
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
