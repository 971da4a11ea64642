package gameday

import (
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"testing"
)

// TestReleasedRoutes holds the routes and form fields of the released versions, because bookmarks and scripts use them.
func TestReleasedRoutes(t *testing.T) {
	s := open(t, newFake(), "")
	v := newVisitor(t)
	v.enter(s.FacilitatorURL())
	for path, want := range map[string]int{
		"/": http.StatusSeeOther, "/page.css": http.StatusOK, "/page.js": http.StatusOK, "/icon.svg": http.StatusOK,
		"/wall": http.StatusOK, "/wall/events": http.StatusOK, "/facilitator": http.StatusOK, "/facilitator/events": http.StatusOK,
	} {
		// HEAD, because a stream of events does not end.
		if got := v.do(v.request(http.MethodHead, at(t, s.WallURL(), path), "")); got.status != want {
			t.Errorf("%s: status %d, and it was %d", path, got.status, want)
		}
	}
	for path, form := range map[string]url.Values{
		"/notice":             {"by": {"ana"}},
		"/done":               {"by": {"ana"}, "sure": {"yes"}},
		"/leave":              {"by": {"ana"}, "sure": {"yes"}},
		"/check":              nil,
		"/facilitator/start":  nil,
		"/facilitator/hint":   {"text": {"look at m3"}},
		"/facilitator/inject": {"kind": {"power-off"}, "host": {"m2"}},
		"/facilitator/pause":  nil,
		"/facilitator/resume": nil,
		"/facilitator/stop":   {"why": {"lunch"}, "sure": {"yes"}},
	} {
		if got := v.post(at(t, s.WallURL(), path), form); got.status != http.StatusNoContent {
			t.Errorf("POST %s with %s: status %d, and it was %d: %s", path, form.Encode(), got.status, http.StatusNoContent, got.text)
		}
	}
}

// These routes of the released versions work only in one phase of a game day.
func TestReleasedRoutesOfLaterPhases(t *testing.T) {
	e := newFake()
	s := open(t, e, "")
	v := newVisitor(t)
	v.enter(s.FacilitatorURL())
	expect := func(method, path string, want int) {
		t.Helper()
		if got := v.do(v.request(method, at(t, s.WallURL(), path), "")); got.status != want {
			t.Errorf("%s %s: got status %d, want %d: %s", method, path, got.status, want, got.text)
		}
	}

	struck := stageAt(Alarm)
	struck.PreparedHints = []string{"look at the backups"}
	e.change(func(s *Stage) { *s = struck })
	expect(http.MethodPost, "/facilitator/prepared", http.StatusNoContent)

	over := stageAt(Over)
	over.Wall.Report = filepath.Join(t.TempDir(), "after-action.html")
	if err := os.WriteFile(over.Wall.Report, []byte("the report"), 0o600); err != nil {
		t.Fatal(err)
	}
	e.change(func(s *Stage) { *s = over })
	expect(http.MethodGet, "/wall/report", http.StatusOK)
	expect(http.MethodGet, "/facilitator/report", http.StatusOK)
	expect(http.MethodPost, "/facilitator/close", http.StatusNoContent)
}
