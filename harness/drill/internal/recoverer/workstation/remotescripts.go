package workstation

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"sync"
	"sync/atomic"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// remoteScripts tracks the scripts that a runbook calls through ssh or sudo. Such a script cannot write trace events to the
// runbook's output, so it sends them on its own connection. Its lines are recorded as steps, but its output and missing
// dependencies belong to the calling step.
type remoteScripts struct {
	mu     sync.Mutex
	shells []*shell              // of the runbook
	last   map[int]*remoteScript // by the number of the step that has called it
	steps  map[hostLine]int      // the number of each line's last step
}

type hostLine struct{ host, place string }

// remoteScript is one run of such a script.
type remoteScript struct {
	trace     *trace
	succeeded atomic.Bool
}

func (d *remoteScripts) addShell(s *shell) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.shells = append(d.shells, s)
}

// stopCallers stops the shells that may have called a script on a host.
func (d *remoteScripts) stopCallers(host string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, s := range d.shells {
		if s.host == "" || s.host == host {
			s.stop()
		}
	}
}

func (d *remoteScripts) add(caller int, script *remoteScript) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.last == nil {
		d.last = map[int]*remoteScript{}
		d.steps = map[hostLine]int{}
	}
	d.last[caller] = script
}

// announce notes that a line is about to become a step.
func (d *remoteScripts) announce(line hostLine) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.steps[line] = 0
}

// claim keeps the number of a step if its line was announced, and reports whether it was.
func (d *remoteScripts) claim(step harness.StepRecord) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	line := hostLine{step.Host, step.Place}
	_, announced := d.steps[line]
	if announced {
		d.steps[line] = step.Number
	}
	return announced
}

// blame moves a failure from a step to the line at which the script that it has called failed or hung.
func (d *remoteScripts) blame(f *recoverer.Failure, hung bool) {
	c := f.Command
	d.mu.Lock()
	script := d.last[c.Step]
	steps := maps.Clone(d.steps)
	d.mu.Unlock()
	if c.Step == 0 || script == nil || script.succeeded.Load() {
		return
	}

	t := script.trace
	t.mu.Lock()
	defer t.mu.Unlock()
	last, _ := t.recent.script().Culprit(hung)
	if last.Place == "" {
		return
	}
	c.Place = last.Place
	c.Command = last.Text
	c.Expanded = t.recent.expansionOf(last)
	c.Step = cmp.Or(steps[hostLine{t.host, last.Place}], c.Step)
	f.Where = fmt.Sprintf("%s (%s)", last.Place, quote(last.Text))
}

// traceRemote answers the call of a realstep.Script on a host. It returns when the script has ended, or must end.
func (r *runner) traceRemote(host string, s harness.Streams) {
	t := &trace{out: io.Discard, reply: s.Out, host: host, seen: &sightings{now: r.procedure.Recorder.Now}, rounds: map[string]int{}}
	t.meter.overhead = r.overhead
	events := &eventReader{lines: bufio.NewReaderSize(s.In, maxEvent), trace: t}
	t.begin = func(step realstep.Step) func(*realstep.Result) {
		step.Key = "" // a runbook may call it on one host after another
		r.remote.announce(hostLine{host, placeOf(step.Place)})
		end := r.beginStep(host, step)
		if end == nil {
			events.refused = true
			r.remote.stopCallers(host)
		}
		return end
	}

	r.mu.Lock()
	caller := r.running[host].record.Number
	r.mu.Unlock()
	script := &remoteScript{trace: t}
	r.remote.add(caller, script)

	result, err := realstep.Await(events, s.Out)
	script.succeeded.Store(err == nil && result.Code == 0)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.end(result.Code, err == nil)
}

// eventReader passes the events on a script's connection to its trace, and reads the result that follows them.
type eventReader struct {
	lines   *bufio.Reader
	trace   *trace
	refused bool // the drill has refused a step
}

func (e *eventReader) Read(p []byte) (int, error) {
	for !e.refused {
		if next, err := e.lines.Peek(1); err != nil || next[0] != eventMark[0] {
			return e.lines.Read(p)
		}
		event, err := e.lines.ReadBytes('\n')
		if err != nil {
			return 0, err
		}
		if !bytes.HasPrefix(event, []byte(eventMark+"idle")) { // only a Markdown runbook's shell is ever idle
			_, _ = e.trace.Write(event) // cannot fail
		}
	}
	return 0, context.Canceled
}
