package reports

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// FailedChange is a command of a runbook that was to change something, failed, and was not repeated with success.
type FailedChange struct {
	Step     int    `json:"step"`
	Place    string `json:"place,omitempty"` // its file and line in a runbook on real hosts
	Host     string `json:"host,omitempty"`  // "": the workstation
	Command  string `json:"command"`         // or the name of a task
	ExitCode int    `json:"exit_code"`
	Output   string `json:"output,omitempty"` // its last line, if it was recorded
}

// maxFailedText is how many characters of a failed command, and of its output, a report has.
const maxFailedText = 200

// failedChangesOf returns the failed changes of a runbook that completed all the same. A command that failed repeatedly is
// listed with its last attempt.
func failedChangesOf(ev *harness.Evidence) (failed []FailedChange) {
	if !ev.Procedure.Completed || ev.GameDay != nil {
		return nil
	}
	for i, s := range ev.Steps {
		if !isFailedChange(s) || slices.ContainsFunc(ev.Steps[i+1:], func(later harness.StepRecord) bool { return supersedes(later, s) }) {
			continue
		}
		output := cmp.Or(strings.TrimSpace(s.Output.Stderr), strings.TrimSpace(s.Output.Stdout))
		failed = append(failed, FailedChange{
			Step: s.Number, Place: s.Place, Host: s.Host, ExitCode: s.Output.ExitCode,
			Command: words.Clip(cmp.Or(s.Name, s.Command), maxFailedText), Output: words.Clip(words.LastLine(output), maxFailedText),
		})
	}
	return failed
}

func isFailedChange(s harness.StepRecord) bool {
	return s.By != "" && !s.Looks && s.Error == "" && s.Output.ExitCode != 0
}

// supersedes reports whether a later step repeats a failed one, or is the command within it that failed.
func supersedes(later, s harness.StepRecord) bool {
	repeats := later.Host == s.Host && later.Command == s.Command && later.Input == s.Input && later.Name == s.Name
	within := (s.Host == "" || later.Host == s.Host) && later.At+later.Took < s.At+s.Took
	return repeats || within && isFailedChange(later)
}
