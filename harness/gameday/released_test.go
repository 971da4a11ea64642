package gameday

import (
	"net/http"
	"net/url"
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
