package manual

import (
	"bytes"
	"io"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
)

// Limits on the runbook output that is streamed to the timeline. If output is omitted, the transcript also gets its beginning
// and end.
const (
	maxLines = 2000
	maxLine  = 200 // bytes
	// maxHeld is how many bytes of a line are masked. It is more than is shown, so that no password is cut in two first.
	maxHeld = 5 * maxLine
)

// outputLog writes a program's output to the timeline, line by line.
type outputLog struct {
	recovery *Recovery
	by       string

	mu      sync.Mutex // guards the rest, and the streams
	streams []*lineStream
	told    int
	cut     bool // something was left out
	over    bool // output of what the program left running is dropped
}

// untilOver is a writer that discards what is printed after the program has exited.
type untilOver struct{ to *lineStream }

func (u untilOver) Write(p []byte) (int, error) {
	u.to.of.mu.Lock()
	defer u.to.of.mu.Unlock()
	if u.to.of.over {
		return len(p), nil
	}
	return u.to.redacted.Write(p)
}

func (l *outputLog) stream(host string, keep *clip.Clip) io.Writer {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := &lineStream{of: l, host: host, keep: keep}
	l.streams = append(l.streams, s)
	s.redacted = l.recovery.site.Backups.Store.Secrets.Writer(s)
	return untilOver{s}
}

// lineStream is one stream of a program.
type lineStream struct {
	of   *outputLog
	host string // on which the program runs; "": the operator's machine
	// redacted wraps this stream, and removes secrets before anything is truncated or stored.
	redacted io.WriteCloser
	keep     *clip.Clip
	part     []byte // the current incomplete line
	cut      bool   // part was truncated
}

func (s *lineStream) Write(p []byte) (int, error) {
	n, err := s.keep.Write(p)
	for len(p) > 0 && s.of.told <= maxLines {
		line, rest, ended := bytes.Cut(p, []byte{'\n'})
		room := max(0, min(maxHeld-len(s.part), len(line)))
		s.part = append(s.part, line[:room]...)
		s.cut = s.cut || room < len(line)
		p = rest
		if ended {
			s.tell()
		}
	}
	return n, err
}

func (s *lineStream) tell() {
	recorder := s.of.recovery.recorder
	masked := recorder.Output.Text(recorder.Passwords.Output(string(s.part)))
	text := strings.ToValidUTF8(masked[:min(len(masked), maxLine)], "\uFFFD")
	if s.cut || len(masked) > maxLine {
		text += "…"
		s.of.cut = true
	}
	s.part = s.part[:0]
	s.cut = false
	switch l := s.of; {
	case l.told < maxLines:
		l.say(s.host, text)
	case l.told == maxLines:
		l.cut = true
		l.say("", "… (the rest is not shown line by line)")
	}
	s.of.told++
}

func (l *outputLog) say(host, text string) {
	r, by := l.recovery, l.by
	if host != "" {
		by += " on " + host
	}
	r.recorder.Say(harness.RunbookEvent, host, "%s", text)
	if err := r.recorder.Transcript.Say(r.recorder.Now(), by, text); err != nil {
		r.recorder.Broke("", err)
	}
}

// end shows the last lines, which no newline ended.
func (l *outputLog) end() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.over = true
	for _, s := range l.streams {
		_ = s.redacted.Close() // writes to a lineStream cannot fail
		if len(s.part) > 0 {
			s.tell()
		}
	}
	l.recovery.recorder.Transcript.Told(!l.cut)
}
