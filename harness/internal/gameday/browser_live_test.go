package gameday

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/etcd-firedrill/firedrill/fixtures/browser"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
)

// The clocks count on between two events, and do not jump back with the next.
func TestClocksCountOnInABrowser(t *testing.T) {
	needs.Declare(t, needs.Browser)
	e := newFake()
	e.stage = stageAt(Alarm)
	e.started = time.Now()
	s := open(t, e, "")
	w := browser.Open(t)
	visit(w, s.WallURL())
	w.See("the clock after 8:13", `document.querySelector('.digits').innerText > '8:13'`)
	w.See("less that is left", `document.querySelector('[data-slot=left]').innerText < '21:47'`)
	w.See("an age", `/9 min [2-5]/.test(document.querySelector('[data-table=backups]').innerText)`)
	if err := e.Hint("the next event"); err != nil {
		t.Fatal(err)
	}
	w.Reads(".hints", "the next event")
	if clock := w.Text(".digits"); clock <= "8:13" {
		t.Errorf("the clock went back to %s", clock)
	}
	w.See("the meter", `document.querySelector('#meter').value >= 493`)
}

// Lines that do not change are kept, so that a marked text stays marked.
func TestLinesStayInABrowser(t *testing.T) {
	needs.Declare(t, needs.Browser)
	e := newFake()
	e.stage = stageAt(Alarm)
	s := open(t, e, "")
	w := browser.Open(t)
	visit(w, s.FacilitatorURL())
	w.See("a command", `[...document.querySelectorAll('[data-table=steps] td')].find(td => td.innerText.includes('rm -rf'))`)
	browser.Value[bool](w, `window.line = [...document.querySelectorAll('[data-table=steps] td')].find(td => td.innerText.includes('rm -rf')), getSelection().selectAllChildren(window.line), true`)
	e.change(func(s *Stage) {
		s.Steps = append(s.Steps, Step{Number: 7, At: s.Wall.Now, By: "ana", Host: "m1", Command: "etcdctl member list"})
	})
	w.Reads("[data-table=steps] tbody tr:first-child", "etcdctl member list")
	w.See("the mark", `window.line.isConnected && getSelection().toString().includes('rm -rf /var/lib/etcd')`)
	if n := browser.Value[int](w, `document.querySelectorAll('[data-table=steps] tbody tr').length`); n != 7 {
		t.Errorf("%d lines", n)
	}
}

// What people type is shown as text by page.js as well.
func TestHostileTextInABrowser(t *testing.T) {
	needs.Declare(t, needs.Browser)
	e := newFake()
	s := open(t, e, "")
	w := browser.Open(t)
	visit(w, s.FacilitatorURL())
	for _, name := range []string{"facilitator", "wall"} {
		visit(w, at(t, s.WallURL(), "/"+name))
		for _, text := range hostile {
			e.change(func(s *Stage) {
				*s = hostileStage(Alarm, text)
				s.Wall.Noticed = text
			})
			w.See(fmt.Sprintf("%q as text", text), fmt.Sprintf(`[...document.querySelectorAll('[data-slot=noticed]')].every(e => e.textContent === %s)`, quoteJS(text)))
			w.See("nothing else", `document.querySelectorAll('img, iframe, main script, [onfocus], [onerror]').length === 0 && window.hit === undefined`)
		}
	}
	quiet(w, s)
}

func quoteJS(text string) string {
	var b strings.Builder
	b.WriteByte('"')
	for _, r := range text {
		fmt.Fprintf(&b, `\u{%x}`, r)
	}
	b.WriteByte('"')
	return b.String()
}

// The connection is lost and seen to be; it comes back, with another game day at the
// same address, and the page is that one's.
func TestALostConnectionInABrowser(t *testing.T) {
	needs.Declare(t, needs.Browser)
	e := newFake()
	e.stage = stageAt(Alarm)
	w := browser.Open(t)
	s, err := Listen(t.Context(), "127.0.0.3:0", e) // nobody else takes the port meanwhile
	if err != nil {
		t.Fatal(err)
	}
	visit(w, s.WallURL())
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	w.Reads("#lost", "No connection since ")
	w.Reads("#lost", "The game day continues")
	w.Reads(".last-known", "Last known:")
	w.Shoot("wall-lost")
	w.Do(browser.Fill("#by", "ana"), browser.Click("button[data-ask]"), browser.Click("#sure-done .danger"))
	w.Reads(".told", "There is no connection")

	other := newFake()
	other.stage.Wall.Hints = []harness.HintRecord{{Text: "another day"}}
	again := open(t, other, s.names.address())
	w.Reads(".hints", "another day")
	w.See("a live page", `'live' in document.body.dataset`)
	w.Gone("#lost")
	if got := browser.Value[string](w, `document.body.dataset.server`); got != again.nonce {
		t.Errorf("the page is that of %s, not of %s", got, again.nonce)
	}
	if e.all() != "" || other.all() != "" {
		t.Errorf("asked: %q and %q", e.all(), other.all())
	}
}

// Without scripts a page shows the same, and says that it does not update itself. The clocks
// stand still, to be compared.
func TestWithoutScriptsInABrowser(t *testing.T) {
	needs.Declare(t, needs.Browser)
	w := browser.Open(t)
	w.Do(browser.Wide(1280, 800), browser.OnLoad(`performance.now = () => 1000`))
	const words = `[...document.querySelectorAll('main [data-slot], main [data-table]')].filter(e => e.checkVisibility()).map(e => (e.dataset.slot ?? e.dataset.table) + ' ' + (e.dataset.tone ?? '') + ': ' + e.innerText).join('\n')`
	for _, phase := range phases {
		e := newFake()
		e.stage = stageAt(phase)
		s := open(t, e, "")
		visit(w, s.FacilitatorURL())
		for _, name := range []string{"wall", "facilitator"} {
			visit(w, at(t, s.WallURL(), "/"+name))
			with := browser.Value[string](w, words)
			w.Do(browser.Scripts(false), chromedp.Navigate(at(t, s.WallURL(), "/"+name)))
			if without := browser.Value[string](w, words); without != with || len(with) < 100 {
				t.Errorf("%s, %s: without scripts it reads\n%s\nand with them\n%s", name, phase, without, with)
			}
			w.Reads("noscript", "Reload it")
			w.Do(browser.Scripts(true))
		}
	}
}
