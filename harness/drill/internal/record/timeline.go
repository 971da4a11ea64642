package record

import (
	"cmp"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/files"
)

// timeline is the drill's one clock and the record of all that happens, in
// order. Each event is a line in timeline.jsonl and is shown as progress.
type timeline struct {
	start    time.Time
	progress func(harness.Event)

	mu      sync.Mutex
	file    *files.Record // nil once the recorder is closed
	serving *bool
	err     error
}

// Now is the offset on the drill's clock (monotonic).
func (r *Recorder) Now() time.Duration { return time.Since(r.timeline.start) }

// Say records an event.
func (r *Recorder) Say(kind harness.EventKind, host, format string, args ...any) {
	r.Output.Learn(format)
	args = r.withholdInErrors(kind, args)
	r.SayEvent(harness.Event{Kind: kind, Host: host, Text: fmt.Sprintf(format, args...)})
}

// SayRoutine records an event that every drill has if it goes well.
func (r *Recorder) SayRoutine(kind harness.EventKind, host, format string, args ...any) {
	r.SayEvent(harness.Event{Kind: kind, Host: host, Text: fmt.Sprintf(format, args...), Routine: true})
}

// SayEvent records an event at the present offset.
func (r *Recorder) SayEvent(e harness.Event) {
	e.Text = r.Passwords.Text(e.Text)
	e.Text = r.withholdInEvent(e)

	t := &r.timeline
	t.mu.Lock()
	defer t.mu.Unlock()
	e.At = r.Now()
	r.addEvent(e)
}

// Service records that linearizable writes are acknowledged from now on, or that none was since an offset: silence is noticed
// later than it begins.
func (r *Recorder) Service(at time.Duration, serving bool) {
	t := &r.timeline
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.serving != nil && *t.serving == serving {
		return
	}
	text := "etcd acknowledges writes"
	if !serving {
		text = fmt.Sprintf("etcd has acknowledged no write since %.3f s", at.Seconds())
	}
	t.serving = &serving
	r.addEvent(harness.Event{At: r.Now(), Kind: harness.ServiceEvent, Text: text})
}

// Quiet records that nobody measures service any more.
func (r *Recorder) Quiet() {
	t := &r.timeline
	t.mu.Lock()
	defer t.mu.Unlock()
	t.serving = nil
}

func (r *Recorder) addEvent(e harness.Event) {
	t := &r.timeline
	if t.file == nil {
		return // an event of a host that is torn down after the recorder is closed
	}
	e.Serving = t.serving
	line, err := json.Marshal(e)
	if err == nil {
		// Written at once: after a SIGKILL this is what tells how far it came.
		_, err = t.file.Write(append(line, '\n'))
	}
	if err != nil && t.err == nil {
		t.err = fmt.Errorf("write the timeline: %w", err)
		r.Broke("", t.err)
	}
	if t.progress != nil {
		t.progress(e)
	}
}

// intact returns an error if the file is not what was written to it.
func (t *timeline) intact() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.file.Intact()
}

// close ends the record. Later events are dropped.
func (t *timeline) close() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.file == nil {
		return nil
	}
	err := t.file.Close()
	t.file = nil
	return cmp.Or(t.err, err)
}
