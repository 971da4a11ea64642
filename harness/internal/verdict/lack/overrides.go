package lack

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// WithoutOverrides filters a runbook's missing dependencies. If the runbook stopped because of a complication, it removes the
// unset variables that would only have forced the runbook to continue. An example is FORCE in `if ! restore; then [ "$FORCE" =
// yes ] || exit 1; fi`.
func WithoutOverrides(ev *harness.Evidence, lacks []harness.Lack) []harness.Lack {
	if !stoppedAtComplication(ev) {
		return lacks
	}
	return slices.DeleteFunc(slices.Clone(lacks), func(l harness.Lack) bool {
		return l.Fatal && isOverride(l, ev.RunbookFile.Sources)
	})
}

// isOverride reports whether l is a variable that only decides whether the runbook continues. A variable that a command uses,
// such as the bucket of another backup, is not an override: it enables work that the drill has not tested. Neither is an
// unanswered prompt, because the evidence does not show how the answer would have been used.
func isOverride(l harness.Lack, sources []harness.RunbookSource) bool {
	return l.Kind == harness.LacksVariable && isOnlyTested(l.Name, sources)
}

// isOnlyTested reports whether a runbook tests a variable, and passes its value to no command.
func isOnlyTested(variable string, sources []harness.RunbookSource) bool {
	use := shellscan.Unused
	for _, source := range sources {
		if source.Cut {
			return false
		}
		use = max(use, shellscan.UseOf(variable, source.Text))
	}
	return use == shellscan.Tested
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
		case mayHaveFailed(ev, step) && metComplication(*ev.Complication, step):
			return true
		case traced.Works(harness.TracedCommand{Text: step.Command}) && !traced.Asks(step.Command):
			return false
		}
	}
	return false
}

// newestBackup is the file name of the newest backup in system containers, without its extension.
const newestBackup = "latest."

// sshConnectFailed is the status with which ssh exits if it cannot connect.
const sshConnectFailed = 255

// damageMessage matches what etcd's tools, sha256sum and gzip say about a damaged file.
var damageMessage = lazyregexp.New(`expected sha256|missing hash|integrity check failed|invalid database|SIGBUS|: FAILED|unexpected (EOF|end of file)`)

// mayHaveFailed reports whether a step has failed, or its output may be the only sign of a failure. sh and older versions report
// only the status of a whole line, which "!" inverts.
func mayHaveFailed(ev *harness.Evidence, step harness.StepRecord) bool {
	if step.Output.ExitCode != 0 {
		return true
	}
	hasStatusOfLine := ev.SchemaMinor == 0 || slices.ContainsFunc(ev.RunbookFile.Sources, func(s harness.RunbookSource) bool {
		return slices.Contains([]string{"sh", "dash"}, shellscan.Interpreter(s.Text))
	})
	return hasStatusOfLine && printedBy(step) != "" && !traced.OnlyPrints(step.Command)
}

func printedBy(step harness.StepRecord) string {
	return strings.TrimSpace(step.Output.Stdout + "\n" + step.Output.Stderr)
}

// metComplication reports whether the complication explains the failure of a step.
func metComplication(c harness.ComplicationRecord, step harness.StepRecord) bool {
	printed := printedBy(step)
	text := strings.Join([]string{step.Command, step.Expanded, step.Input, printed}, "\n")
	switch c.Name {
	case harness.HostDiskFull:
		return strings.Contains(strings.ToLower(printed), "no space left")
	case harness.HostUnreachable:
		return step.Output.ExitCode == sshConnectFailed || strings.Contains(printed, "ssh: connect to host")
	}
	return c.Backup != "" && failedAtBackup(path.Base(c.Backup), text, printed)
}

// failedAtBackup reports whether a failed step's error is about the backup. text has its command and all that it printed.
func failedAtBackup(backup, text, printed string) bool {
	namesBackup := func(s string) bool { return strings.Contains(s, newestBackup) || strings.Contains(s, backup) }
	if printed == "" {
		return namesBackup(text)
	}

	for line := range strings.Lines(printed) {
		if namesBackup(line) && strings.Contains(strings.ToLower(line), "no such file") {
			return true
		}
	}
	readsSnapshot := strings.Contains(text, "snapshot restore") || strings.Contains(text, "snapshot status")
	return (readsSnapshot || namesBackup(text)) && damageMessage.MatchString(printed)
}
