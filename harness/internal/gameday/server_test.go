package gameday

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// Close sends the last state to every open page, and leaves nothing behind (TestMain looks).
func TestCloseEndsEveryStream(t *testing.T) {
	e := newFake()
	s := open(t, e, "")
	v := newVisitor(t)
	if got := v.enter(s.FacilitatorURL()); got.status != http.StatusOK {
		t.Fatalf("%d %q", got.status, got.text)
	}
	const pages = 20
	var readers sync.WaitGroup
	lasts, ready := make(chan string, pages), make(chan error, pages)
	for i := range pages {
		path := "/wall/events"
		if i%2 == 1 {
			path = "/facilitator/events"
		}
		readers.Go(func() {
			r, err := v.read(t.Context(), at(t, s.WallURL(), path))
			if err != nil {
				ready <- err
				return
			}
			defer r.answer.Body.Close()
			last, _ := r.next()
			ready <- nil
			for {
				data, ok := r.next()
				if !ok {
					lasts <- last
					return
				}
				last = data
			}
		})
	}
	for range pages {
		if err := <-ready; err != nil {
			t.Fatal(err)
		}
	}
	e.change(func(s *Stage) { s.Wall.Phase, s.Wall.Verdict = Over, "held" })
	e.end()
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	readers.Wait()
	close(lasts)
	for last := range lasts {
		if !strings.Contains(last, `"verdict":"held"`) {
			t.Fatalf("the last event was %.300q", last)
		}
	}
}

// A browser that sends half a form and falls asleep does not hold up the end.
func TestCloseDoesNotWaitForHalfAForm(t *testing.T) {
	s, err := Listen(t.Context(), "", newFake())
	if err != nil {
		t.Fatal(err)
	}
	wall, err := url.Parse(s.WallURL())
	if err != nil {
		t.Fatal(err)
	}
	conn, err := net.Dial("tcp", wall.Host)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, "POST /wall/notice HTTP/1.1\r\nHost: "+wall.Host+"\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: 100\r\n\r\nby="); err != nil {
		t.Fatal(err)
	}
	closed := make(chan error, 1)
	go func() { closed <- s.Close() }()
	select {
	case err := <-closed:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(20 * time.Second):
		t.Fatal("it waits for the rest of the form")
	}
}

// A panic of the exercise ends neither the process nor the pages. The browser is told, and
// Close returns it.
func TestABrokenExercise(t *testing.T) {
	e := newFake()
	s, err := Listen(t.Context(), "", e)
	if err != nil {
		t.Fatal(err)
	}
	v := newVisitor(t)
	for _, broken := range []bool{true, false} {
		e.mu.Lock()
		e.broken = broken
		e.mu.Unlock()
		got := v.get(s.WallURL())
		if broken && (got.status != http.StatusInternalServerError || strings.Contains(got.text, "goroutine")) || !broken && got.status != http.StatusOK {
			t.Errorf("broken %v: %d %q", broken, got.status, got.text)
		}
	}
	var crash *crew.Crash
	if err := s.Close(); !errors.As(err, &crash) || crash.Value != "out of order" || !strings.Contains(err.Error(), "GET /wall") {
		t.Errorf("%v", err)
	}
}

// The same in a stream of events.
func TestABrokenStream(t *testing.T) {
	e := newFake()
	s, err := Listen(t.Context(), "", e)
	if err != nil {
		t.Fatal(err)
	}
	r, err := newVisitor(t).read(t.Context(), at(t, s.WallURL(), "/wall/events"))
	if err != nil {
		t.Fatal(err)
	}
	defer r.answer.Body.Close()
	if _, ok := r.next(); !ok {
		t.Fatal("no event")
	}
	e.change(func(*Stage) { e.broken = true })
	if _, ok := r.next(); ok {
		t.Error("an event of a broken exercise")
	}
	var crash *crew.Crash
	if err := s.Close(); !errors.As(err, &crash) {
		t.Errorf("%v", err)
	}
}
