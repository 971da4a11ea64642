package gameday

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// stalled is a response to a browser that may stop reading. Its clock is the test's.
type stalled struct {
	mu       sync.Mutex
	text     bytes.Buffer
	deadline time.Time
	stops    bool // it reads no more
}

func (s *stalled) Header() http.Header { return http.Header{} }

func (s *stalled) WriteHeader(int) {}

func (s *stalled) Flush() {}

func (s *stalled) SetWriteDeadline(d time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deadline = d
	return nil
}

func (s *stalled) Write(p []byte) (int, error) {
	s.mu.Lock()
	stops, wait := s.stops, time.Until(s.deadline)
	s.mu.Unlock()
	if stops {
		<-time.After(wait)
		return 0, os.ErrDeadlineExceeded
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *stalled) stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stops = true
}

func (s *stalled) all() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

// streaming is one stream of the wall, on the bubble's clock.
func streaming(t *testing.T, e *fake) (w *stalled, s *Server, ended chan struct{}) {
	t.Helper()
	s = newServer(t.Context(), hostNames{loopback: true}, e)
	w, ended = &stalled{}, make(chan struct{})
	r := httptest.NewRequest(http.MethodGet, "http://localhost/wall/events", nil).WithContext(s.ctx)
	go func() {
		defer close(ended)
		s.ServeHTTP(w, r)
	}()
	synctest.Wait()
	return w, s, ended
}

func TestHeartbeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, s, ended := streaming(t, newFake())
		if strings.Count(w.all(), "\ndata: {") != 1 || strings.Contains(w.all(), "\n: ") {
			t.Errorf("at once: %.300q", w.all())
		}
		synctest.Sleep(10*time.Second - time.Millisecond)
		if strings.Contains(w.all(), ": still here") {
			t.Error("a sign of life before ten seconds")
		}
		synctest.Sleep(51 * time.Second)
		if n := strings.Count(w.all(), "\n\n: still here\n\nevent: beat\ndata: "); n != 6 {
			t.Errorf("%d signs of life in a minute", n)
		}
		s.end()
		<-ended
	})
}

// A browser that stops reading is disconnected after the write deadline.
func TestAReaderThatStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newFake()
		w, s, ended := streaming(t, e)
		defer s.end()
		time.Sleep(time.Second) // of the bubble's clock: nothing waits
		w.stop()
		from := time.Now()
		for range 100 { // the exercise goes on meanwhile
			if err := e.Hint("x"); err != nil {
				t.Fatal(err)
			}
			time.Sleep(50 * time.Millisecond) // of the bubble's clock: nothing waits
		}
		<-ended
		if took := time.Since(from); took < writeLimit || took > writeLimit+changeEvery {
			t.Errorf("it was let go after %v", took)
		}
	})
}

// Each change is sent, and an event is the whole Wall.
func TestEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newFake()
		w, s, ended := streaming(t, e)
		for i := range 3 {
			if err := e.Hint(fmt.Sprint("one\ntwo ", i)); err != nil {
				t.Fatal(err)
			}
			synctest.Sleep(time.Second)
		}
		s.end()
		<-ended
		events := 0
		var last Wall
		for block := range strings.SplitSeq(strings.TrimSpace(w.all()), "\n\n") {
			id, data, ok := strings.Cut(block, "\ndata: ")
			if !ok {
				continue
			}
			events++
			if id != "id: "+s.nonce {
				t.Errorf("the event has %q", id)
			}
			if err := json.Unmarshal([]byte(data), &last); err != nil {
				t.Errorf("%v in %.300q", err, block)
			}
		}
		if events != 5 { // at first, for each hint, and at the end
			t.Errorf("%d events", events)
		}
		if !strings.HasPrefix(w.all(), "retry: 2000\n\n") || len(last.Hints) != 3 || last.Hints[2].Text != "one\ntwo 2" || len(last.Hosts) != 3 || len(last.Traffic) == 0 {
			t.Errorf("the last event has %d hosts, the hints %+v", len(last.Hosts), last.Hints)
		}
	})
}

// reader reads the events of a page as they come.
type reader struct {
	answer *http.Response
	lines  *bufio.Scanner
}

func (v *visitor) read(ctx context.Context, address string) (*reader, error) {
	r := v.request(http.MethodGet, address, "").WithContext(ctx)
	got, err := v.http.Do(r)
	if err != nil {
		return nil, err
	}
	if kind := got.Header.Get("Content-Type"); got.StatusCode != http.StatusOK || kind != "text/event-stream" {
		got.Body.Close()
		return nil, fmt.Errorf("%s, %s", got.Status, kind)
	}
	lines := bufio.NewScanner(got.Body)
	lines.Buffer(nil, 64<<20)
	return &reader{got, lines}, nil
}

// next is the data of the next event; false: the stream has ended.
func (r *reader) next() (string, bool) {
	for r.lines.Scan() {
		if data, ok := strings.CutPrefix(r.lines.Text(), "data: {"); ok {
			return "{" + data, true
		}
	}
	return "", false
}
