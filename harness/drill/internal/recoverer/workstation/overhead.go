package workstation

import (
	"context"
	"io"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// Some parts of the recording cannot time themselves. These are generous estimates for them on an idle machine. An estimate that
// is too high can make a drill inconclusive, but cannot make it pass.
const (
	programStart = 25 * time.Millisecond  // until `firedrill record` or files/observe can read the clock
	scriptStart  = 5 * time.Millisecond   // until a traced script runs its first trap
	aroundTrap   = 2 * time.Millisecond   // the most that an event of bash may cost outside the trap
	untimedEvent = 200 * time.Microsecond // an event of sh, which has no clock
	byteInRelay  = 50 * time.Nanosecond   // for output, from the machine to the drill
)

// overhead collects the periods in which a part of a runbook may have waited for the recording. A nil overhead collects nothing.
type overhead struct {
	now func() time.Duration

	mu      sync.Mutex
	periods []harness.Period
}

func (o *overhead) add(from, to time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	from = max(from, 0)
	if n := len(o.periods); n > 0 && from <= o.periods[n-1].To && to >= o.periods[n-1].From {
		o.periods[n-1] = harness.Period{From: min(from, o.periods[n-1].From), To: max(to, o.periods[n-1].To)}
		return
	}
	o.periods = append(o.periods, harness.Period{From: from, To: to})
}

// all returns the periods in order. They do not overlap.
func (o *overhead) all() []harness.Period {
	if o == nil {
		return nil
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	return union(o.periods)
}

// recorded returns the periods for the evidence. Those that begin close to each other are joined, and keep their total length.
func (o *overhead) recorded() (fewer []harness.Period) {
	all := o.all()
	if len(all) == 0 {
		return nil
	}
	near := (all[len(all)-1].To - all[0].From) / maxPeriods
	for _, p := range all {
		if last := len(fewer) - 1; last >= 0 && p.From-fewer[last].From <= near {
			fewer[last].To += p.To - p.From
		} else {
			fewer = append(fewer, p)
		}
	}
	return fewer
}

// machineClock converts the values of $EPOCHREALTIME on one machine to offsets of the drill.
type machineClock struct {
	known bool
	lead  time.Duration // of the machine's clock; the message that arrived fastest tells it best
}

// sync takes a time of the machine, and the offset at which its message arrived.
func (c *machineClock) sync(sent, arrived time.Duration) {
	if !c.known || sent-arrived > c.lead {
		c.known = true
		c.lead = sent - arrived
	}
}

// parseTimes reads values of $EPOCHREALTIME, whose decimal point depends on the locale. It returns nil if one is no such value.
func parseTimes(text string) (times []time.Duration) {
	for field := range strings.FieldsSeq(text) {
		const decimals = 6
		point := len(field) - decimals - 1
		if point < 1 {
			return nil
		}
		micros, err := strconv.ParseInt(field[:point]+field[point+1:], 10, 64)
		if err != nil {
			return nil
		}
		times = append(times, time.Duration(micros)*time.Microsecond)
	}
	return times
}

// traceMeter measures the overhead of one traced shell. Its zero value measures nothing.
type traceMeter struct {
	overhead *overhead

	starting bool // the shell was started at idleFrom, and has sent no event yet
	clock    machineClock
	idleFrom time.Duration // when the last output had been handled
	unseen   time.Duration // the estimates for the output that is being handled
}

// start is called when the drill starts a shell that it traces. The time until its first event is not the runbook's.
func (m *traceMeter) start() {
	if m.overhead != nil {
		m.starting = true
		m.idleFrom = m.overhead.now()
	}
}

// handle times the handling of output, during which the shell may wait for a reply, or for room in its pipe.
func (m *traceMeter) handle(bytes int) (done func()) {
	if m.overhead == nil {
		return func() {}
	}
	arrived := m.overhead.now()
	m.unseen = time.Duration(bytes) * byteInRelay
	return func() {
		from := max(m.idleFrom, arrived-m.unseen)
		m.idleFrom = m.overhead.now()
		m.overhead.add(from, m.idleFrom)
	}
}

// addEvent takes the times of an event of files/trace.bash: when the shell's last trap began and ended, if there was one, when
// this trap began, and when it sent the event. It returns the last of them as an offset, or 0 if the event has no times.
func (m *traceMeter) addEvent(field string) time.Duration {
	if m.overhead == nil {
		return 0
	}
	if m.starting {
		m.starting = false
		m.overhead.add(m.idleFrom, m.overhead.now())
	}
	times := parseTimes(field)
	if len(times) != 2 && len(times) != 4 {
		m.unseen += untimedEvent
		return 0
	}

	began := times[len(times)-2]
	sent := times[len(times)-1]
	m.clock.sync(sent, m.overhead.now())
	from := began - scriptStart
	if len(times) == 4 {
		m.overhead.add(times[0]-m.clock.lead, times[1]-m.clock.lead)
		// bash parses the trap before it can read the clock, and the readers of the last event have competed with the last command.
		from = max(times[1], began-min(2*(sent-began), aroundTrap))
	}
	m.overhead.add(from-m.clock.lead, sent-m.clock.lead)
	return sent - m.clock.lead
}

// watchCall times a call that reports a command: until the command may begin, and from its result until done.
func (o *overhead) watchCall(c bastion.Call, s harness.Streams) (_ harness.Streams, done func()) {
	step, isStep := realstep.Of(c)
	if o == nil || (!isStep && c.Verb != bastion.Tool) {
		return s, func() {}
	}
	call := &timedCall{overhead: o, in: s.In, out: s.Out, waitsSince: o.now()}
	switch step.Kind {
	case realstep.Line, realstep.Block, realstep.ShellTask, realstep.ModuleTask: // no program has started for these
	default:
		call.waitsSince -= programStart
	}
	s.In = call
	s.Out = call
	return s, func() { o.add(call.waitsSince, o.now()) }
}

// timedCall is the streams of such a call. The first write lets the command begin, and the last read has its result.
type timedCall struct {
	overhead   *overhead
	in         io.Reader
	out        io.Writer
	begun      bool
	waitsSince time.Duration
}

func (c *timedCall) Write(p []byte) (int, error) {
	if !c.begun {
		c.begun = true
		c.overhead.add(c.waitsSince, c.overhead.now())
		c.waitsSince = c.overhead.now()
	}
	return c.out.Write(p)
}

func (c *timedCall) Read(p []byte) (int, error) {
	n, err := c.in.Read(p)
	c.waitsSince = c.overhead.now()
	return n, err
}

// printObserved prints when each run of files/observe began and ended, and then the time.
const printObserved = `tail -n 200000 /dev/shm/firedrill-observed; echo "$EPOCHREALTIME"`

// observedTimeout limits printObserved, because a fault may have frozen a host.
const observedTimeout = 3 * time.Second

// collectObserved adds the runs of files/observe on each machine that answers.
func (o *overhead) collectObserved(ctx context.Context, w *Workstation) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), observedTimeout)
	defer cancel()
	_ = w.everywhere(ctx, func(_ string, h realhost.Host) error {
		log, err := output(ctx, h, "/bin/bash", "-c", printObserved)
		if err == nil {
			o.addObserved(log)
		}
		return err
	})
}

// addObserved takes the output of printObserved, as soon as it has arrived.
func (o *overhead) addObserved(log string) {
	arrived := o.now()
	var clock machineClock
	var runs [][]time.Duration
	for line := range strings.Lines(log) {
		switch times := parseTimes(line); len(times) {
		case 1:
			clock.sync(times[0], arrived)
		case 2:
			runs = append(runs, times)
		}
	}
	for _, run := range runs {
		o.add(run[0]-programStart-clock.lead, run[1]-clock.lead)
	}
}
