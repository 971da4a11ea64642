package diagnosis

import (
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// hangTime is how long a command must run without success to count as hung.
const hangTime = time.Minute

// hangOf returns the setback of a step that hung, or nil. failureOf and failedStarts explain a start of etcd that hangs.
func (d *drill) hangOf(step *harness.StepRecord) *Setback {
	to := min(endOfStep(step), d.ended())
	took := to - step.At - d.GameDay.Paused(step.At, to)
	succeeded := step.Outcome == harness.StepSucceeded && to < d.ended()
	if succeeded || took < hangTime || isMonitor(step) {
		return nil
	}
	calls := d.callsOf(step.Number, step.Host)
	if !slices.ContainsFunc(calls, endsByItself) || slices.ContainsFunc(calls, not(either(endsByItself, isFilter))) {
		return nil
	}

	m := mistake{
		"The command ran for over a minute without finishing its work.",
		"Check that a server responds before you depend on it, and limit the wait, for example with timeout.",
		d.within(step.Number, step.Host),
	}
	s := d.setback(KindCommand, d.causeOf("", m), step.Host, step.At, to)
	s.Count = 1
	return &s
}

// endsByItself matches the calls that are known not to wait for a person, as an editor, a pager or a shell does.
func endsByItself(l *line) bool {
	return isAmong(l.Program, "etcdctl etcdutl kubeadm curl wget scp rsync aws s3cmd rclone") || stops(l)
}

// isFilter matches the calls that only prepare or format the output of another.
func isFilter(l *line) bool {
	return isAmong(l.Program, "cd echo date grep jq awk sed cut head sort wc tee")
}

// isMonitor reports whether a step is meant to run until it is interrupted.
func isMonitor(step *harness.StepRecord) bool {
	return slices.ContainsFunc(strings.Fields(step.Command), func(word string) bool {
		return isAmong(word, "watch while until lock elect keep-alive make-mirror")
	})
}
