package record

import (
	"cmp"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
)

// timeline holds the drill's clock, and records events in order. Each event is written as a line of timeline.jsonl, and shown
// as progress.
type timeline struct {
	start    time.Time
	progress func(harness.Event)

	mu      sync.Mutex
	file    *files.Record // nil once the recorder is closed
	serving *bool
	err     error
}

// Now returns the monotonic time since the drill started.
func (r *Recorder) Now() time.Duration { return time.Since(r.timeline.start) }

// Say records an event.
func (r *Recorder) Say(kind harness.EventKind, host, format string, args ...any) {
	r.Output.Learn(format)
	args = r.withholdInErrors(kind, args)
	r.SayEvent(harness.Event{Kind: kind, Host: host, Text: fmt.Sprintf(format, args...)})
}

// SayWithoutQuotation records an event that quotes no command and no output.
func (r *Recorder) SayWithoutQuotation(kind harness.EventKind, host, format string, args ...any) {
	r.Output.Learn(format)
	r.SayEvent(harness.Event{Kind: kind, Host: host, Text: fmt.Sprintf(format, args...), NoQuotation: true})
}

// SayRoutine records an event that every drill has if it goes well.
func (r *Recorder) SayRoutine(kind harness.EventKind, host, format string, args ...any) {
	r.SayEvent(harness.Event{Kind: kind, Host: host, Text: fmt.Sprintf(format, args...), Routine: true})
}

// SayEvent records an event at the present offset.
func (r *Recorder) SayEvent(e harness.Event) {
	if e.Kind == harness.RunbookEvent {
		e.Text = r.Passwords.Output(e.Text)
	} else {
		e.Text = r.Passwords.Command(e.Text)
	}
	e.Text = r.withholdInEvent(e)

	t := &r.timeline
	t.mu.Lock()
	defer t.mu.Unlock()
	e.At = r.Now()
	r.addEvent(e)
}

// Service records that etcd has started or stopped acknowledging linearizable writes. For an outage, at is the time when it
// began, which is earlier than its detection.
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

// Quiet notes that availability is no longer measured.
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
		// The write is unbuffered, so that the file shows how far the drill got even after a SIGKILL.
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

// intact returns an error if anything else has modified the file.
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
