package appcheck

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	interval            = time.Second // between the starts of two checks
	checkTimeout        = 10 * time.Second
	beforeStrikeTimeout = 2 * time.Minute
	// minPasses is how many checks in a row must pass, so that an application in a crash loop does not count as working.
	minPasses = 4
	// maxOutput is how many characters of a command's output are kept.
	maxOutput = 160
	// maxShownChanges keeps a check that prints the time from filling the terminal.
	maxShownChanges = 5
)

// Probe runs the health check and the write command of one application periodically, and records when the result changes.
type Probe struct {
	app      layout.Application
	recorder *record.Recorder
	shell    Shell
	changes  int           // how often the check's output has changed
	records  *records      // nil without a write command
	baseline string        // the check's output at the end of the last wait before the fault
	awaited  string        // and at the end of the last wait
	settles  time.Duration // no wait ends before this offset

	mu      sync.Mutex
	latest  result
	outputs outputs
	// disturbed is true once before-strike or the fault has begun. Until then, the output changes only by itself.
	disturbed bool
}

// result is the result of one check.
type result struct {
	state    harness.ApplicationState
	begun    time.Duration
	exitCode int
	passes   int    // consecutive successful checks, including this one
	repeats  int    // how many of those in a row had this output, apart from the words that may change
	output   string // of a successful check, unmasked
}

// New returns a probe that has not begun. log stores a write in the operation log.
func New(app layout.Application, recorder *record.Recorder, shell Shell, log func(harness.RecordWrite)) *Probe {
	p := &Probe{app: app, recorder: recorder, shell: shell, outputs: newOutputs(app.AcceptChanges)}
	if app.Write != "" {
		p.records = newRecords(log)
	}
	return p
}

// Begin adds the application to the evidence.
func (p *Probe) Begin() {
	app := harness.ApplicationRecord{Name: p.app.Name, Prefix: p.app.Prefix, Host: p.app.Host}
	if p.records != nil {
		app.Records = &harness.NumberedRecords{RPO: p.app.RPO}
	}
	p.recorder.AddApplication(app)
}

// Disturbed tells the probe that the drill begins to change the application or its cluster.
func (p *Probe) Disturbed() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.disturbed = true
}

// Run checks the application until ctx ends.
func (p *Probe) Run(ctx context.Context) {
	wait.Repeat(ctx, interval, func(ctx context.Context) {
		if checked := p.check(ctx); ctx.Err() == nil {
			p.note(checked)
		}
	})
}

// check runs the check and the write command at the same time. The application works if both succeed.
func (p *Probe) check(ctx context.Context) result {
	begun := p.recorder.Now()
	var writer crew.Crew
	var written harness.Output
	var writeErr error
	if p.records != nil {
		writer.Go(func() { written, writeErr = p.write(ctx) })
	}
	out, err := p.shell(ctx, p.app.Check, checkTimeout)
	writer.Wait()

	r := result{begun: begun, exitCode: cmp.Or(out.ExitCode, written.ExitCode)}
	switch err := cmp.Or(err, writeErr); {
	case err != nil:
		r.state = harness.ApplicationState{At: begun, Status: harness.ApplicationUnseen, Text: hostProblem(p.app.Host, err)}
	case out.ExitCode != 0:
		r.state = harness.ApplicationState{At: begun, Status: harness.ApplicationDown, Text: p.failure("its check", out, checkTimeout)}
	case written.ExitCode != 0:
		r.state = harness.ApplicationState{At: begun, Status: harness.ApplicationDown, Text: p.failure("its write command", written, checkTimeout)}
	default:
		r.state = harness.ApplicationState{At: p.recorder.Now(), Status: harness.ApplicationUp, Text: oneLine(p.masked(out.Stdout))}
		r.passes = p.last().passes + 1
		r.output = out.Stdout
	}
	return r
}

// failure describes a command that has failed.
func (p *Probe) failure(subject string, out harness.Output, limit time.Duration) string {
	text := fmt.Sprintf("%s on %s exits with status %d", subject, p.app.Host, out.ExitCode)
	if out.ExitCode == exitTimedOut && out.Duration >= limit {
		text = fmt.Sprintf("%s on %s does not finish within %.0f s", subject, p.app.Host, limit.Seconds())
	}
	if printed := cmp.Or(strings.TrimSpace(out.Stderr), strings.TrimSpace(out.Stdout)); printed != "" {
		text += ": " + oneLine(words.LastLine(p.masked(printed)))
	}
	return text
}

// masked returns a command's output without passwords. It must be whole, because a part of a password would not be recognised.
func (p *Probe) masked(printed string) string {
	return p.recorder.Passwords.Output(strings.ToValidUTF8(printed, "�"))
}

// oneLine returns a text as one short line.
func oneLine(text string) string {
	return words.Clip(singleSpaced(text), maxOutput)
}

func (p *Probe) last() result {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.latest
}

// note records a result if it differs from the one before.
func (p *Probe) note(r result) {
	was := p.last().state
	is := r.state
	switch {
	case is.Status != was.Status:
		if was.Status == harness.ApplicationDown && is.Status == harness.ApplicationUp {
			p.recorder.AddApplicationState(p.app.Name, was) // see outage.BetweenChecks
		}
		p.recorder.AddApplicationState(p.app.Name, is)
		p.say("%s", strings.TrimSuffix(p.app.Name+" "+verbs[is.Status]+": "+is.Text, ": "))
	case is.Status == harness.ApplicationUp && is.Text != was.Text:
		p.recorder.AddApplicationState(p.app.Name, is)
		p.changes++
		if p.changes <= maxShownChanges {
			p.say("the check of %s prints %q instead of %q", p.app.Name, is.Text, was.Text)
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	r.repeats = min(r.passes, 1)
	if r.passes > 1 {
		if !p.disturbed {
			p.outputs.learn(p.latest.output, r.output)
		}
		if kind, _ := p.outputs.compare(p.latest.output, r.output); kind != harness.OutputChanged {
			r.repeats += p.latest.repeats
		}
	}
	p.latest = r
}

var verbs = map[harness.ApplicationStatus]string{
	harness.ApplicationUp: "works", harness.ApplicationDown: "does not work", harness.ApplicationUnseen: "cannot be checked",
}

func (p *Probe) say(format string, args ...any) {
	p.recorder.Say(harness.ApplicationEvent, "", format, args...)
}

// Await waits until the application works. It ignores checks until the duration lease has passed, because an application that
// has lost etcd may keep working until its lease expires. The timeout starts after that. Until the timeout, it also waits
// for a steady output before the fault, and for that same output afterwards. Run must be running.
func (p *Probe) Await(ctx context.Context, stage harness.ApplicationStage, lease, timeout time.Duration) harness.ApplicationWait {
	from := p.recorder.Now()
	if lease > 0 {
		p.say("watching %s for %.0f s, because its lease could hide a failure", p.app.Name, lease.Seconds())
	}
	var r result
	err := wait.Until(ctx, wait.Often, p.app.Name+" works", func(context.Context) (bool, string) {
		r = p.last()
		isLate := r.begun >= from+lease+timeout
		switch {
		case r.begun < max(from+lease, p.settles):
			return false, ""
		case r.passes > 0:
			return r.passes >= minPasses && (isLate || p.hasSettled(stage, r)), ""
		}
		cannotRun := stage == harness.BeforeStrike && (r.exitCode == exitNotFound || r.exitCode == exitNotExecutable)
		return cannotRun || isLate, ""
	})
	if err != nil {
		r = result{state: harness.ApplicationState{Status: harness.ApplicationUnseen, Text: "the drill was stopped"}}
	}
	p.awaited = r.output
	if stage == harness.BeforeStrike {
		p.baseline = r.output
	}
	return harness.ApplicationWait{Stage: stage, From: from, Until: p.recorder.Now(), Status: r.state.Status, Text: r.state.Text, Change: p.changeOf(r)}
}

// hasSettled reports whether waiting any longer for another output is pointless.
func (p *Probe) hasSettled(stage harness.ApplicationStage, r result) bool {
	change := p.changeOf(r)
	mayComeBack := stage != harness.BeforeStrike && change != nil && change.Kind == harness.OutputChanged && r.output != p.awaited
	return r.repeats >= minPasses && !mayComeBack
}

// AwaitOnePass runs the check until it passes, and records no state. Run must have ended.
func (p *Probe) AwaitOnePass(ctx context.Context, stage harness.ApplicationStage, timeout time.Duration) harness.ApplicationWait {
	from := p.recorder.Now()
	state := harness.ApplicationState{Status: harness.ApplicationUnseen}
	_ = wait.Until(ctx, interval, p.app.Name+" works", func(ctx context.Context) (bool, string) { // state has the result
		state = p.check(ctx).state
		return state.Status == harness.ApplicationUp || p.recorder.Now() >= from+timeout, ""
	})
	return harness.ApplicationWait{Stage: stage, From: from, Until: p.recorder.Now(), Status: state.Status, Text: state.Text}
}

// RunBeforeStrike runs the application's command before-strike, with the scenario's name in $DISASTER. It returns the problem, "" if
// the command succeeds.
func (p *Probe) RunBeforeStrike(ctx context.Context, scenario string) (problem string) {
	p.say("running the before-strike command of %s", p.app.Name)
	out, err := p.shell(ctx, "export DISASTER="+words.ScriptWord(scenario)+"; "+p.app.BeforeStrike, beforeStrikeTimeout)
	p.settles = p.recorder.Now() + (minPasses-1)*interval // so that some checks and records follow the change
	switch {
	case err != nil:
		return hostProblem(p.app.Host, err)
	case out.ExitCode != 0:
		return p.failure("its before-strike command", out, beforeStrikeTimeout)
	}
	return ""
}
