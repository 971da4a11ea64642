package lack

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/traced"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// WithoutOverrides returns the lacks of a runbook, without the variables and answers that could only have overridden its refusal
// at a complication. An example is FORCE in `if ! restore; then [ "$FORCE" = yes ] || exit 1; fi`.
func WithoutOverrides(ev *harness.Evidence, lacks []harness.Lack) []harness.Lack {
	if !stoppedAtComplication(ev) {
		return lacks
	}
	return slices.DeleteFunc(slices.Clone(lacks), func(l harness.Lack) bool {
		return l.Fatal && (l.Kind == harness.LacksVariable || l.Kind == harness.LacksAnswer)
	})
}

// stoppedAtComplication reports whether a runbook stopped, and did no more work after a command that failed at the complication.
func stoppedAtComplication(ev *harness.Evidence) bool {
	if ev.Complication == nil || ev.Procedure.Completed || ev.Procedure.TimedOut {
		return false
	}
	for _, step := range slices.Backward(ev.Steps) {
		switch {
		case step.By == "":
			continue // the runbook as a whole
		case metComplication(*ev.Complication, step):
			return true
		case traced.Works(harness.TracedCommand{Text: step.Command}) && !traced.Asks(step.Command):
			return false
		}
	}
	return false
}

// newestBackup is the name under which real hosts have the newest backup, without its extension.
const newestBackup = "latest."

// exitOfSSH is the status with which ssh exits if it cannot connect.
const exitOfSSH = 255

// failureMessage matches the errors of etcd's tools, sha256sum, ssh and the file system. Only they show that a command has failed
// behind `!`, because a script's trace has the negated status.
var failureMessage = lazyregexp.New(`(?m)^Error: |: FAILED|^ssh: connect to host|(?i:no such file|no space left)`)

// metComplication reports whether a step failed in a way that the complication explains.
func metComplication(c harness.ComplicationRecord, step harness.StepRecord) bool {
	printed := step.Output.Stdout + "\n" + step.Output.Stderr
	if step.Output.ExitCode == 0 && !failureMessage.MatchString(printed) {
		return false
	}
	text := strings.Join([]string{step.Command, step.Expanded, step.Input, printed}, "\n")
	switch c.Name {
	case harness.HostDiskFull:
		return strings.Contains(strings.ToLower(text), "no space left")
	case harness.HostUnreachable:
		return step.Output.ExitCode == exitOfSSH || strings.Contains(printed, "ssh: connect to host")
	}
	signs := []string{"snapshot restore", "snapshot status", newestBackup, path.Base(c.Backup)}
	return c.Backup != "" && slices.ContainsFunc(signs, func(sign string) bool { return strings.Contains(text, sign) })
}
