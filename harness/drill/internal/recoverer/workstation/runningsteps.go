package workstation

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// runningStep is a command whose status is not known yet.
type runningStep struct {
	event    event
	position int // in its pipeline, from 0
	atExit   *exitStatus
	printed  *clip.Clip
	end      func(*realstep.Result)
}

// exitStatus is the status of a command in a script's last pipeline. It is valid only if the script really ends with the given
// status, because bash also runs its EXIT trap when a signal interrupts the command.
type exitStatus struct{ script, own int }

// exitBrokenPipe is the exit status after SIGPIPE.
const exitBrokenPipe = 128 + 13

// finish reports the command's own status. line is the status with which its shell went on.
func (s runningStep) finish(own, line int) {
	if own == exitBrokenPipe && line == 0 { // its reader has had enough, as in `yes | head`
		own = 0
	}
	result := realstep.Result{Code: own, Tolerated: own != 0 && line == 0, Expanded: s.event.expanded}
	result.Stdout = result.Text(s.printed)
	s.end(&result)
}

// ended finishes the steps that a process has left behind when it reports their statuses.
func (t *trace) ended(p process, reported statuses) {
	if reported.line != 0 && t.last.onInput && traced.Asks(t.last.text) {
		t.seen.add(t.sighting(harness.LacksAnswer, quote(t.last.text)))
	}
	if t.inBackground == nil {
		t.inBackground = map[string]bool{}
	}
	t.inBackground[reported.lastJob] = true
	steps := t.takeEnded(p, reported.line)
	own := t.pipelines[p].ownStatuses(steps, reported)
	maps.DeleteFunc(t.pipelines, func(other process, _ pipeline) bool { return other.job == p.job && other.level >= p.level })

	// Failures are reported last, and that of the first command at the very end, because the last failure is blamed.
	for i, step := range slices.Backward(steps) {
		if own[i] == 0 {
			step.finish(0, reported.line)
		}
	}
	for i, step := range slices.Backward(steps) {
		if own[i] == 0 {
			continue
		}
		if last := steps[len(steps)-1]; last.event.piped && last.event.level == step.event.level {
			step.printed = last.printed // the last step holds the whole pipeline's output
		}
		t.recent.noteStatus(step.event, own[i])
		step.finish(own[i], reported.line)
	}
}

// takeEnded removes the running steps at the nesting level of a process or deeper, and returns them. On the workstation, those of
// other jobs keep running. On a host they end too, because each is a step of the drill, and a job does not report its end.
func (t *trace) takeEnded(p process, status int) (ended []runningStep) {
	jobs := []string{p.job}
	if p.job == "" {
		jobs = append(jobs, t.awaitedJob(status))
	}

	var running []runningStep
	for _, step := range t.running {
		jobFits := t.host != "" || slices.Contains(jobs, step.event.job)
		if jobFits && step.event.level >= p.level {
			ended = append(ended, step)
		} else {
			running = append(running, step)
		}
	}
	t.running = running
	return ended
}

// awaitedJob returns the job to which a status in the foreground belongs, or "". That is the job that `wait` names. Any other
// failure belongs to the job that has just reported, because a subshell that reads /dev/null looks like a job too. But it
// does not if $! has shown that the shell went on without that job.
func (t *trace) awaitedJob(status int) string {
	command := cmp.Or(t.last.expanded, t.last.text)
	if isWait(command) {
		job := strings.Trim(shellscan.Last(strings.Fields(command)), `"'`)
		if _, err := strconv.ParseUint(job, 10, 0); err == nil {
			return job
		}
	}
	if status != 0 && (isWait(command) || !t.inBackground[t.lastJob]) {
		return t.lastJob
	}
	return ""
}

func isWait(command string) bool {
	program, _, _ := strings.Cut(command, " ")
	return program == "wait"
}

// hasRunningStep reports whether a step runs in a job or in the foreground.
func (t *trace) hasRunningStep(job string) bool {
	return slices.ContainsFunc(t.running, func(s runningStep) bool { return s.event.job == "" || s.event.job == job })
}

// noteExit keeps the statuses of a script's last pipeline until the script has ended.
func (t *trace) noteExit(p process, reported statuses) {
	last := t.pipelines[p]
	delete(t.pipelines, p)
	if len(last.commands) == 1 && reported.line != 0 {
		return // an error in an expansion ends a script, and leaves PIPESTATUS unchanged
	}
	for i, own := range last.ownStatuses(t.running, reported) {
		if step := &t.running[i]; step.event.job == p.job && step.event.level >= p.level {
			step.atExit = &exitStatus{script: reported.line, own: own}
		}
	}
}
