package gameday

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
)

const (
	// absenceLimit is how long a page still counts as open after its connection has ended, for example during a reload.
	absenceLimit = time.Minute
	// longestDebrief ends the debrief if a forgotten page stays open.
	longestDebrief = 2 * time.Hour
)

// audience tracks the pages that are open in browsers.
type audience struct {
	mu        sync.Mutex
	open      int
	lastLeft  time.Time
	dismissed bool // the facilitator has closed the game day
}

// enter counts a page as open until leave is called.
func (a *audience) enter() (leave func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.open++
	return func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.open--
		a.lastLeft = time.Now()
	}
}

func (a *audience) dismiss() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.dismissed = true
}

func (a *audience) isPresent() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return !a.dismissed && (a.open > 0 || time.Since(a.lastLeft) < absenceLimit)
}

// Attend counts a connected player like an open page, until leave is called.
func (s *Server) Attend() (leave func()) { return s.audience.enter() }

// Linger waits while people read the debrief: until the facilitator closes the game day, no page has been open for a minute,
// two hours have passed, or ctx ends. It calls announce first, unless there is nobody to wait for.
func (s *Server) Linger(ctx context.Context, announce func()) {
	if !s.audience.isPresent() {
		return
	}
	announce()

	ctx, cancel := context.WithTimeout(ctx, longestDebrief)
	defer cancel()
	for s.audience.isPresent() {
		select {
		case <-time.After(changeEvery):
		case <-ctx.Done():
			return
		}
	}
}

// dismiss ends the debrief.
func (s *Server) dismiss(context.Context, url.Values) error {
	if s.exercise.Wall().Phase != Over {
		return fmt.Errorf("%w: the game day is not over", ErrRefused)
	}
	s.audience.dismiss()
	return nil
}

// reportPolicy allows the report its inline styles and pictures, and no scripts.
const reportPolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// reportPage serves the after-action report.
func (s *Server) reportPage(w http.ResponseWriter, r *http.Request) {
	path := s.exercise.Wall().Report
	if path == "" {
		s.say(w, r, http.StatusNotFound, "there is no report yet\nhint: the dashboard links to the report when the game day is over")
		return
	}
	page, err := wholefile.Read(path)
	if err != nil {
		s.say(w, r, http.StatusInternalServerError, fmt.Sprintf("read the report: %v", err))
		return
	}
	w.Header().Set("Content-Security-Policy", reportPolicy)
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = w.Write(page) // the browser may be gone
}
