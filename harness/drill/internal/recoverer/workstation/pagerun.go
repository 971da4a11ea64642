package workstation

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// pageDriver runs a Markdown runbook by sending its commands, part by part, to long-running shells.
type pageDriver struct {
	runbook *runbook.Runbook
	page    *runbook.Page
	sshUser string
}

func (d pageDriver) command(at session) (argv, variables []string) {
	argv = []string{"/bin/bash", ownDir + "/page"}
	if at.login != 0 {
		if d.runbook.Options.Workdir != "" {
			variables = append(variables, "FIREDRILL_IN_WORKDIR=1")
		}
		return argv, append(variables, fmt.Sprint("FIREDRILL_LOGIN=", at.login))
	}
	if typist := d.typist(at.host); typist != "" {
		variables = append(variables, "FIREDRILL_TYPIST="+typist)
	}
	if d.beginsAtHome(at.host) {
		variables = append(variables, "FIREDRILL_AT_HOME=1")
	}
	return argv, variables
}

// setup leaves the profile to files/page, because not every shell of a Markdown runbook is a login.
func (pageDriver) setup() string { return readSearchPath }

func (pageDriver) release(s *shell) {
	if s.awaitIdle() {
		_, _ = fmt.Fprintln(s.replies) // the shell may have ended since
	}
}

func (pageDriver) tracing() tracing { return byLine }

func (d pageDriver) fixedSleeps(file string) map[int]string {
	if file != d.runbook.Name {
		return sleepsInFile(d.runbook, file)
	}
	found := map[int]string{}
	for _, step := range d.page.Parsed.Steps {
		maps.Copy(found, sleepsIn(step.Text, step.Line))
	}
	return found
}

func (pageDriver) afterFailure() string {
	return "\na Markdown runbook stops when a change or a test fails: to continue, put <!-- firedrill: line=N may-fail --> before the block"
}

// pageRun is one run of a Markdown runbook.
type pageRun struct {
	driver pageDriver

	mu     sync.Mutex
	record harness.RunbookRecord
	gaveUp bool // retries of a part timed out, and no required part has run since
}

// run runs the steps in order until one fails, or ends its shell.
func (d pageDriver) run(ctx context.Context, r *runner, on shellsOn) {
	p := &pageRun{driver: d}
	for _, o := range d.page.Parsed.Omitted {
		p.record.Omitted = append(p.record.Omitted, d.pagePart(o))
	}
	stoppedBefore := math.MaxInt
	var open terminals
	for i, step := range d.page.Parsed.Steps {
		if !open.awaitBefore(i, d.page.Hosts[i]) {
			stoppedBefore = min(stoppedBefore, step.Line)
			first := page.Excerpt{Line: step.Line, Reason: "the runbook stopped before this line", Text: words.FirstLine(strings.TrimSpace(step.Text))}
			p.record.Omitted = append(p.record.Omitted, d.pagePart(first))
			continue
		}
		for _, standIn := range step.StandIns {
			p.record.StandIns = append(p.record.StandIns, d.pagePart(standIn))
		}
		shells := on(d.page.Hosts[i], step.Shell)
		done := open.begin(d.page.Hosts[i], func() bool {
			return !slices.Contains(crew.Map(shells, func(s *shell) bool { return p.runStep(ctx, s, i) }), false)
		})
		if r.awaitStep(ctx, step, d.page.Hosts[step.NextStart][0], shells, done) {
			open.until = step.NextStart
		}
	}
	open.crew.Wait()
	d.recordStrays(r.procedure.Recorder, stoppedBefore)
	r.procedure.Recorder.SetPage(p.record)
}

// recordStrays records the changes on the page that do not run. Their effects are unknown, so they can explain any failure.
// That excludes those after the line before which the runbook has stopped.
func (d pageDriver) recordStrays(recorder *record.Recorder, stoppedBefore int) {
	var places []string
	for _, stray := range d.page.Parsed.Strays {
		if stray.Line < stoppedBefore || len(d.runbook.Options.MoreSections) > 0 { // several sections run in any order
			places = append(places, location.Format(d.runbook.Name, stray.Line))
		}
	}
	if len(places) == 0 {
		return
	}
	where := words.Few(places, maxNamedStrays, len(places))
	recorder.AddAssumption("no step at %s, which did not run", where)
	recorder.AddLimitation(harness.Limitation{Reason: "the drill did not run the command at " + where + "; " + page.StrayRemedy})
}

const maxNamedStrays = 5

func (d pageDriver) pagePart(e page.Excerpt) harness.PagePart {
	return harness.PagePart{Place: location.Format(d.runbook.Name, e.Line), Text: e.Text, Reason: e.Reason}
}

// runStep returns false if the shell has ended.
func (p *pageRun) runStep(ctx context.Context, s *shell, index int) bool {
	if !s.awaitIdle() {
		return false
	}
	step := p.driver.page.Parsed.Steps[index]
	place := location.Format(p.driver.runbook.Name, step.Line)
	end := s.begin(realstep.Step{Kind: realstep.Block, Place: place, Command: strings.TrimSpace(step.Text), Title: "the block at " + place})
	if end == nil {
		return false
	}
	for n := 0; n < len(step.Parts) && s.waits; n++ {
		p.runPart(ctx, s, step.Parts[n], partFile(p.driver.runbook.Name, index, n))
	}
	switch {
	case s.waits:
		end(&realstep.Result{})
	case s.err == nil:
		end(&realstep.Result{Code: s.code})
	default:
		end(nil)
	}
	return s.waits
}

// repeatInterval is the pause before a part is repeated.
const repeatInterval = time.Second

func (p *pageRun) runPart(ctx context.Context, s *shell, part page.Part, file string) {
	if part.Rule == page.LeftOut {
		return
	}
	if part.Pause > 0 {
		s.runner.procedure.Recorder.Say(harness.DrillEvent, s.host, "the runbook waits %s before line %d", part.Pause, part.Command().Line)
		_ = wait.For(ctx, part.Pause) // the end of ctx also ends the shell
	}
	user := "-"
	if part.AsSSHUser {
		user = p.driver.sshUser
		if part.StartsJob {
			user += "&"
		}
	}
	if part.Rule == page.MustPass || part.Login != nil {
		p.setGaveUp(false)
		s.runPart(strictMode(part), user, file)
		return
	}
	began := time.Now()
	timeout := p.timeoutOf(part.Rule)
	tries := 1
	m := tried
	if part.Rule == page.MayFail {
		m = lenient
	}
	status := s.runPart(m, user, file)
	for ; s.waits && status != 0 && status != exitNotFound && time.Since(began) < timeout; tries++ {
		_ = wait.For(ctx, repeatInterval) // the end of ctx also ends the shell
		status = s.runPart(m, user, file)
	}
	if tries > 1 {
		p.setGaveUp(status != 0)
		p.note(&p.record.Repeated, s, part, fmt.Sprintf("%d attempts in %s", tries, time.Since(began).Round(time.Second)))
	}
	switch {
	case status == 0 || !s.waits:
	case part.Rule == page.RepeatedTest:
		s.runPart(strict, user, file)
	default:
		p.note(&p.record.Tolerated, s, part, fmt.Sprint("exit status ", status))
	}
}

func (p *pageRun) timeoutOf(rule page.Rule) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if rule == page.MayFail || (rule == page.Repeated && p.gaveUp) {
		return 0
	}
	return page.RepeatTimeout
}

func (p *pageRun) setGaveUp(gaveUp bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.gaveUp = gaveUp
}

func (p *pageRun) note(list *[]harness.PagePart, s *shell, part page.Part, reason string) {
	noted := p.driver.pagePart(part.Command())
	noted.Host = s.host
	noted.Reason = reason
	p.mu.Lock()
	defer p.mu.Unlock()
	*list = append(*list, noted)
}
