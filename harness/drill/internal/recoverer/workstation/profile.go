package workstation

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/traced"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// profile adds up the time that a runbook spends in each line.
type profile struct {
	now func() time.Duration

	mu     sync.Mutex
	lines  []*timedLine // in the order in which they first ran
	byLine map[string]*timedLine
}

type timedLine struct {
	time    harness.LineTime
	running int           // how many shells or hosts are in it
	since   time.Duration // when the first of them entered it
}

// enter starts the clock of a line, and returns the function that stops it. The first command names the line.
func (p *profile) enter(place, command string) (leave func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.byLine[place]
	if l == nil {
		l = &timedLine{time: harness.LineTime{Place: place, Command: command}}
		p.byLine[place] = l
		p.lines = append(p.lines, l)
	}
	l.running++
	if l.running == 1 {
		l.since = p.now()
	}
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		l.running--
		if l.running == 0 {
			l.time.Took += p.now() - l.since
		}
	}
}

func newProfile(now func() time.Duration) *profile {
	return &profile{now: now, byLine: map[string]*timedLine{}}
}

// minLineTime leaves out the lines that only count or assign.
const minLineTime = 10 * time.Millisecond

func (p *profile) times() (times []harness.LineTime) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.lines {
		if l.time.Took >= minLineTime {
			times = append(times, l.time)
		}
	}
	return times
}

// passesArguments reports whether a command has all arguments of its function, or ends with one of them.
func passesArguments(text string) bool {
	return slices.ContainsFunc(shellscan.Variables(text), func(v shellscan.Variable) bool {
		return v.Name == "@" || v.Name == "*" || (strings.Trim(v.Name, "0123456789") == "" && strings.HasSuffix(text, `"$`+v.Name+`"`))
	})
}

// timedPlace returns the line to which a command's time belongs. A function that only passes its arguments on, as to ssh,
// counts for its caller.
func timedPlace(e event) string {
	frames := strings.Split(placeOf(e.place), traced.CalledFrom)
	if len(frames) > 1 && passesArguments(e.text) {
		return frames[1]
	}
	return frames[0]
}

// timeLine moves a shell's clock to a command. The zero event stops it.
func (t *trace) timeLine(e event) {
	if t.leave != nil {
		t.leave()
		t.leave = nil
	}
	if t.profile != nil && e.place != "" {
		t.leave = t.profile.enter(timedPlace(e), e.text)
	}
}

// lineTimes returns the time spent per line of a script or a Markdown runbook, and per step for other runbooks.
func (r *runner) lineTimes() []harness.LineTime {
	times := r.lineProfile.times()
	if len(times) == 0 {
		times = r.stepProfile.times()
	}
	sleeps := map[string]map[int]string{} // by file and line
	for i, l := range times {
		file, number, _ := strings.Cut(l.Place, ":")
		if line, err := strconv.Atoi(number); err == nil && r.driver.tracing() != byTask {
			if sleeps[file] == nil {
				sleeps[file] = r.driver.fixedSleeps(file)
			}
			times[i].Sleep = sleeps[file][line]
		} else {
			times[i].Sleep = sleepOfStep(l.Command)
		}
		times[i].Command = words.Clip(strings.Join(strings.Fields(r.procedure.Recorder.Passwords.Command(l.Command)), " "), maxLogged)
	}
	return times
}

// timeStep starts the clock of a step.
func (r *runner) timeStep(s recorded) (leave func()) {
	command := s.step.Command
	if s.isTask() {
		command = s.record.Name + ": " + command
	}
	return r.stepProfile.enter(cmp.Or(s.record.Place, fmt.Sprint("step ", s.record.Number)), cmp.Or(command, s.record.Name))
}
