package workstation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// profile records when each line of a runbook runs.
type profile struct {
	now      func() time.Duration
	library  map[string]bool // the lines whose time belongs to their callers
	overhead *overhead       // its time belongs to no line

	mu         sync.Mutex
	activities []activity // in the order in which they first began
	periods    map[activity][]harness.Period
	commands   map[string]lineCommands // by file and line
	callees    map[string][]string     // the lines of the functions that each line has called
}

// activity is something that takes time at one call stack.
type activity struct {
	stack string
	kind  activityKind
}

type activityKind int

const (
	foregroundCommand activityKind = iota
	waitForJobs
	sshSession // the only way to time a background job, because bash does not report the end of its commands
)

func newProfile(now func() time.Duration) *profile {
	return &profile{now: now, periods: map[activity][]harness.Period{}, commands: map[string]lineCommands{}, callees: map[string][]string{}}
}

// addCommand notes a command of a line.
func (p *profile) addCommand(e event) {
	p.mu.Lock()
	defer p.mu.Unlock()
	frames := framesOf(e.place)
	if len(frames) > 0 {
		p.commands[frames[0]] = p.commands[frames[0]].with(e)
	}
	if len(frames) > 1 && !slices.Contains(p.callees[frames[1]], frames[0]) {
		p.callees[frames[1]] = append(p.callees[frames[1]], frames[0])
	}
}

// enter starts the clock of an activity, and returns the function that stops it.
func (p *profile) enter(a activity) (leave func()) {
	leaveAt := p.enterAt(a, p.now())
	return func() { leaveAt(p.now()) }
}

// enterAt is like enter, with explicit times.
func (p *profile) enterAt(a activity, from time.Duration) (leave func(at time.Duration)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, known := p.periods[a]; !known {
		p.periods[a] = nil
		p.activities = append(p.activities, a)
	}

	return func(at time.Duration) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.periods[a] = append(p.periods[a], harness.Period{From: from, To: at})
	}
}

// minLineTime leaves out the lines that only count or assign.
const minLineTime = 10 * time.Millisecond

// times returns the lines, and for each the periods in which it ran.
func (p *profile) times() (times []harness.LineTime, ran [][]harness.Period) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var places []string
	byPlace := map[string][]harness.Period{}
	for _, a := range p.activities {
		place := p.timedPlace(a)
		if _, known := byPlace[place]; !known && place != "" {
			places = append(places, place)
		}
		byPlace[place] = append(byPlace[place], subtract(p.periods[a], p.awaitedSessions(a))...)
	}

	recording := p.overhead.all()
	for _, place := range places {
		periods := subtract(byPlace[place], recording)
		if took := lengthOf(periods); took >= minLineTime {
			times = append(times, harness.LineTime{Place: place, Command: p.commands[place].String(), Took: took})
			ran = append(ran, coarsen(periods))
		}
	}
	return times, ran
}

// timedPlace returns the line to which an activity's time belongs, or "" if it is not in a traced script. Functions that pass
// their arguments on, as to ssh, count for their caller.
func (p *profile) timedPlace(a activity) string {
	frames := slices.DeleteFunc(framesOf(a.stack), func(frame string) bool { return p.commands[frame] == nil || p.library[frame] })
	candidates := frames
	if a.kind == waitForJobs && len(frames) > 1 && !p.library[framesOf(a.stack)[0]] { // the caller says what the jobs do
		candidates = frames[1:]
	}
	for i, frame := range candidates {
		if !p.isWrapper(frame, cmp.Or(candidates[i+1:]...)) {
			return frame
		}
	}
	return cmp.Or(frames...)
}

// isWrapper reports whether a line passes its function's arguments on, directly or in a variable that another line has set.
func (p *profile) isWrapper(line, caller string) bool {
	if p.commands[line].passArguments() {
		return true
	}
	variables := p.commands[line].sshVariables()
	return slices.ContainsFunc(p.callees[caller], func(other string) bool { return p.commands[other].storeArguments(variables) })
}

// awaitedSessions returns the periods in which a command only waited for the ssh sessions of its jobs or subshells.
func (p *profile) awaitedSessions(a activity) (periods []harness.Period) {
	if a.kind == sshSession {
		return nil
	}
	line := cmp.Or(framesOf(a.stack)...)
	for _, other := range p.activities {
		if other.kind != sshSession || other.stack == "" {
			continue
		}
		if a.kind == waitForJobs || slices.Contains(framesOf(other.stack), line) {
			periods = append(periods, p.periods[other]...)
		}
	}
	return periods
}

// timeLine moves a shell's clock to a command. The zero event stops it. at is when the shell reported it, or 0 for now.
func (t *trace) timeLine(e event, at time.Duration) {
	if t.profile == nil {
		return
	}
	at = cmp.Or(at, t.profile.now())
	if t.leave != nil {
		t.leave(at)
		t.leave = nil
	}
	// The clock of a message would run until the next foreground command, and so through a subshell that reads /dev/null, which
	// files/trace.bash cannot tell from a background job.
	if e.place == "" || t.factsOf(e.text).onlyPrints {
		return
	}
	a := activity{stack: e.place}
	if isWait(e.text) {
		a.kind = waitForJobs
	}
	t.leave = t.profile.enterAt(a, at)
}

// lineTimes returns the time spent per line of a script or a Markdown runbook, and per step for other runbooks.
func (r *runner) lineTimes() ([]harness.LineTime, [][]harness.Period) {
	times, ran := r.lineProfile.times()
	if len(times) == 0 {
		times, ran = r.stepProfile.times()
	}
	sleeps := map[string]map[int]string{} // by file and line
	for i, l := range times {
		if at := location.Parse(l.Place).Innermost(); at.Line > 0 && r.driver.tracing() != byTask {
			if sleeps[at.File] == nil {
				sleeps[at.File] = r.driver.fixedSleeps(at.File)
			}
			times[i].Sleep = sleeps[at.File][at.Line]
		} else {
			times[i].Sleep = sleepOfStep(l.Command)
		}
		times[i].Command = words.Clip(strings.Join(strings.Fields(r.procedure.Recorder.Passwords.Command(l.Command)), " "), maxLogged)
	}
	return times, ran
}

// timeStep starts the clock of a step.
func (r *runner) timeStep(s recorded) (leave func()) {
	command := s.step.Command
	if s.isTask() {
		command = s.record.Name + ": " + command
	}
	place := cmp.Or(s.record.Place, fmt.Sprint("step ", s.record.Number))
	r.stepProfile.addCommand(event{place: place, text: cmp.Or(command, s.record.Name)})
	return r.stepProfile.enter(activity{stack: place})
}
