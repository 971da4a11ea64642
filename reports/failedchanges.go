package reports

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/diagnosis"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// FailedChange is a modifying command that failed and was not retried successfully.
type FailedChange struct {
	Step       int    `json:"step"`            // 0: it is not a step
	Place      string `json:"place,omitempty"` // its file and line in a runbook in system containers, or in a backup job
	File       string `json:"file,omitempty"`  // the path of the file in Place
	Line       int    `json:"line,omitempty"`
	Host       string `json:"host,omitempty"` // "": the workstation
	Command    string `json:"command"`        // with the values of its variables, if they were seen; a task begins with its name
	ExitCode   int    `json:"exit_code"`
	Output     string `json:"output,omitempty"`      // its error, if it was recorded
	FirstError string `json:"first_error,omitempty"` // an error that it printed before Output
	Ignored    bool   `json:"ignored,omitempty"`     // the runbook says that it may fail
}

// maxFailedCommand is the maximum length of a reported command, in characters.
const maxFailedCommand = 1000

// failure is a failed change, with the time at which it began.
type failure struct {
	FailedChange
	at time.Duration
}

// failedChangesOf returns the failed changes of a runbook that completed anyway.
func failedChangesOf(ev *harness.Evidence) (failed []FailedChange) {
	if ev.Procedure.Completed && ev.GameDay == nil {
		for _, f := range failuresOf(ev) {
			failed = append(failed, f.FailedChange)
		}
	}
	return failed
}

// firstFailedChange returns the most relevant failed command before the step at which the recovery stopped, or nil. It prefers
// the first unexpected failure, then the first that the runbook ignores, then the first on a powered-off host.
func firstFailedChange(ev *harness.Evidence, stop *Stop) *FailedChange {
	failures := failuresOf(ev)
	if stop != nil {
		failures = slices.DeleteFunc(failures, func(f failure) bool {
			return (stop.Step > 0 && f.Step >= stop.Step) || (stop.Step == 0 && f.Step == 0 && f.Place == stop.Place)
		})
	}
	if len(failures) == 0 {
		return jobFailureOf(ev.BackupJob)
	}
	rank := func(f failure) int {
		switch {
		case metDeadHost(ev, f):
			return 2
		case f.Ignored:
			return 1
		}
		return 0
	}
	first := slices.MinFunc(failures, func(a, b failure) int { return cmp.Compare(rank(a), rank(b)) })
	return &first.FailedChange
}

// failuresOf returns the failed changes of a manual recovery, in order. A command that failed repeatedly is listed with its
// last attempt.
func failuresOf(ev *harness.Evidence) (all []failure) {
	steps := lastingFailures(ev.Steps)
	if ev.GameDay != nil { // people also try things, and run checks that fail because of the disaster
		steps = diagnosis.WithEffect(ev, steps)
	}
	for _, s := range steps {
		all = append(all, failureOfStep(ev, s))
	}
	for _, l := range ev.FailedLines {
		if !l.Looks && !l.Tolerated {
			all = append(all, failureOfLine(ev, l))
		}
	}
	slices.SortStableFunc(all, func(a, b failure) int { return cmp.Compare(a.at, b.at) })
	return all
}

func failureOfStep(ev *harness.Evidence, s harness.StepRecord) failure {
	printed := s.Output.Stdout + "\n" + s.Output.Stderr
	return newFailure(ev, s.At, FailedChange{
		Step: s.Number, Place: s.Place, Host: s.Host, Command: commandOf(s), ExitCode: s.Output.ExitCode,
		Output: words.ErrorIn(printed), FirstError: words.FirstError(printed), Ignored: s.Outcome == harness.StepIgnored,
	})
}

func failureOfLine(ev *harness.Evidence, l harness.FailedLine) failure {
	return newFailure(ev, l.At, FailedChange{
		Place: l.Place, Command: cmp.Or(l.Expanded, l.Command), ExitCode: l.ExitCode, Output: l.Output, FirstError: l.FirstError,
	})
}

// newFailure completes a failed command with its file, and with whether the runbook ignores it.
func newFailure(ev *harness.Evidence, at time.Duration, c FailedChange) failure {
	c.Command = oneLine(c.Command)
	c.File, c.Line = diagnosis.FileAndLine(ev.RunbookFile, c.Place)
	tolerated := func(p harness.PagePart) bool { return p.Place == c.Place && p.Host == c.Host }
	c.Ignored = c.Ignored || slices.Contains(ev.IgnoredPlaces, c.Place) || slices.ContainsFunc(ev.Runbook.Tolerated, tolerated)
	return failure{c, at}
}

func isFailedChange(s harness.StepRecord) bool {
	isChange := s.By != "" && s.Kind != harness.StepBlock && !s.Looks
	return isChange && s.Error == "" && s.Output.ExitCode != 0 && !s.Tolerated
}

// lastingFailures returns the modifying steps that failed. It omits steps that were retried later, and steps that enclose
// another failed step.
func lastingFailures(steps []harness.StepRecord) (failed []harness.StepRecord) {
	ranLater := map[[5]string]bool{}
	firstEnd := map[string]time.Duration{} // the earliest end of a later failure, by host; "" means any host
	for _, s := range slices.Backward(steps) {
		command := [5]string{s.Host, s.Name, s.Command, s.Expanded, s.Input}
		end := s.At + s.Took
		if isFailedChange(s) {
			if inner, known := firstEnd[s.Host]; !ranLater[command] && (!known || inner >= end) {
				failed = append(failed, s)
			}
			for _, host := range []string{s.Host, ""} {
				if earlier, known := firstEnd[host]; !known || end < earlier {
					firstEnd[host] = end
				}
			}
		}
		ranLater[command] = true
	}
	slices.Reverse(failed)
	return failed
}

// commandOf returns the command of a step with the values of its variables.
func commandOf(s harness.StepRecord) string {
	command := cmp.Or(s.Expanded, s.Command)
	if s.Kind == harness.StepTask && s.Name != "" && s.Name != command {
		return s.Name + ": " + command
	}
	return command
}

func oneLine(command string) string {
	return words.ClipMiddle(strings.Join(strings.Fields(strings.ReplaceAll(command, "\\\n", " ")), " "), maxFailedCommand)
}

// metDeadHost reports whether a command failed on a host that was off. If ssh cannot connect, it fails on the workstation.
func metDeadHost(ev *harness.Evidence, f failure) bool {
	const exitOfSSH = 255
	if f.Host == "" && f.ExitCode == exitOfSSH {
		return slices.ContainsFunc(ev.Site, func(h harness.SiteHost) bool { return wasOff(ev, h.Host, f.at) })
	}
	return wasOff(ev, f.Host, f.at)
}

// wasOff reports whether a host was off or destroyed at a moment.
func wasOff(ev *harness.Evidence, host string, at time.Duration) bool {
	earlier := lists.Filter(ev.Power, func(p harness.PowerRecord) bool { return p.Host == host && p.At <= at })
	if len(earlier) == 0 {
		return false
	}
	last := earlier[len(earlier)-1]
	gone := ev.Gone[host]
	return !last.On || (last.At < gone && gone <= at)
}

// jobFailureOf returns the line of the user's backup job that failed, or nil.
func jobFailureOf(job *harness.BackupJobRecord) *FailedChange {
	if job == nil {
		return nil
	}
	f := cmp.Or(job.Failure, job.FailureAfter)
	if f == nil || f.File == "" || (f.ExitCode == 0 && f.Output == "") {
		return nil
	}
	return &FailedChange{
		Place: harness.PlaceFrame{File: path.Base(f.File), Line: f.Line}.String(), File: f.File, Line: f.Line, Host: f.Host,
		Command: oneLine(f.Command), ExitCode: cmp.Or(f.CommandExitCode, f.ExitCode), Output: words.ErrorIn(f.Output), FirstError: f.FirstError,
	}
}
