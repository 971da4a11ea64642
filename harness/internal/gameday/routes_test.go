package gameday

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestUnknownPaths(t *testing.T) {
	s := open(t, newFake(), "")
	v := newVisitor(t)
	for _, path := range []string{"/walls", "/wall/", "/pages/wall.tmpl", "/Wall"} {
		got := v.get("http://" + s.names.address() + path)
		if got.status != http.StatusNotFound || !strings.Contains(got.text, "hint: the dashboard is at /wall") {
			t.Errorf("%s: %d %q", path, got.status, got.text)
		}
	}
	if got := v.get(at(t, s.WallURL(), "/")); got.status != http.StatusSeeOther || got.header.Get("Location") != "/wall" {
		t.Errorf("/: %d to %q", got.status, got.header.Get("Location"))
	}
}

// Every answer forbids the browser to load or run anything else.
func TestHeaders(t *testing.T) {
	s := open(t, newFake(), "")
	v := newVisitor(t)
	for _, path := range []string{"/", "/wall", "/facilitator", "/page.js", "/page.css", "/icon.svg", "/nothing", "/notice"} {
		got := v.get(at(t, s.WallURL(), path))
		for name, want := range headers {
			if got.header.Get(name) != want {
				t.Errorf("%s: %s is %q", path, name, got.header.Get(name))
			}
		}
		if policy := got.header.Get("Content-Security-Policy"); !strings.Contains(policy, "default-src 'none'") || strings.Contains(policy, "unsafe") {
			t.Errorf("%s: %s", path, policy)
		}
	}
	for path, kind := range map[string]string{"/page.css": "text/css", "/page.js": "javascript", "/icon.svg": "image/svg+xml"} {
		if got := v.get(at(t, s.WallURL(), path)); !strings.Contains(got.header.Get("Content-Type"), kind) || got.text == "" {
			t.Errorf("%s is %q of %d bytes", path, got.header.Get("Content-Type"), len(got.text))
		}
	}
}

// A page of another site may have a browser send what it likes: nothing is done.
func TestOtherOrigins(t *testing.T) {
	for _, c := range []struct {
		name   string
		header []string
		done   bool
	}{
		{"our page", []string{"Sec-Fetch-Site", "same-origin", "Origin", "http://HERE"}, true},
		{"our page, in an old browser", []string{"Origin", "http://HERE"}, true},
		{"a program", nil, true},
		{"another site's page", []string{"Sec-Fetch-Site", "cross-site", "Origin", "https://attacker.test"}, false},
		{"another port of this machine", []string{"Sec-Fetch-Site", "same-site", "Origin", "http://127.0.0.1:9"}, false},
		{"another site's page, in an old browser", []string{"Origin", "https://attacker.test"}, false},
		{"another port, in an old browser", []string{"Origin", "http://127.0.0.1:9"}, false},
		{"a sandboxed frame", []string{"Origin", "null"}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := newFake()
			s := open(t, e, "")
			v := newVisitor(t)
			v.enter(s.FacilitatorURL())
			var header []string
			for _, h := range c.header {
				header = append(header, strings.ReplaceAll(h, "HERE", s.names.address()))
			}
			for path, form := range map[string]url.Values{"/notice": {"by": {"eve"}}, "/facilitator/hint": {"text": {"eve"}}} {
				got := v.post(at(t, s.WallURL(), path), form, header...)
				if c.done != (got.status == http.StatusNoContent) || !c.done && (got.status != http.StatusForbidden || !strings.Contains(got.text, "cross-site request refused")) {
					t.Errorf("%s: %d %q", path, got.status, got.text)
				}
			}
			if c.done != (e.all() != "") {
				t.Errorf("asked of the exercise: %q", e.all())
			}
		})
	}
}

// People get a page, programs get text.
func TestErrorsAsPages(t *testing.T) {
	s := open(t, newFake(), "")
	v := newVisitor(t)
	hostile := at(t, s.WallURL(), `/<script>alert(1)</script>`)
	got := v.get(hostile, "Accept", "text/html,application/xhtml+xml;q=0.9")
	if got.status != http.StatusNotFound || !strings.HasPrefix(got.header.Get("Content-Type"), "text/html") || strings.Contains(got.text, "<script>alert") || !strings.Contains(got.text, "&lt;script&gt;alert") {
		t.Errorf("%d %s %s", got.status, got.header.Get("Content-Type"), got.text)
	}
	if got := v.get(hostile); !strings.HasPrefix(got.header.Get("Content-Type"), "text/plain") {
		t.Errorf("%s %s", got.header.Get("Content-Type"), got.text)
	}
}
