package gameday

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"
)

func TestThePagesStayWhileSomebodyReadsThem(t *testing.T) {
	const reading = 10 * time.Minute
	for name, c := range map[string]struct {
		attend func(*audience)
		want   time.Duration
	}{
		"no page was opened":  {func(*audience) {}, 0},
		"the page is closed":  {func(a *audience) { time.AfterFunc(reading, a.enter()) }, reading + absenceLimit},
		"a page is forgotten": {func(a *audience) { a.enter() }, longestDebrief},
		"the facilitator closes the game day": {func(a *audience) {
			a.enter()
			time.AfterFunc(reading, a.dismiss)
		}, reading},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := NewWithT(t)
			var s Server
			began := time.Now()
			announced := false
			c.attend(&s.audience)
			s.Linger(t.Context(), func() { announced = true })
			g.Expect(time.Since(began)).To(BeNumerically("~", c.want, changeEvery), name)
			g.Expect(announced).To(Equal(c.want > 0), name)
		})
	}
}

func TestThePagesStayWhileAPlayerIsConnected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const connected = 10 * time.Minute
		var s Server
		began := time.Now()
		time.AfterFunc(connected, s.Attend())
		s.Linger(t.Context(), func() {})
		NewWithT(t).Expect(time.Since(began)).To(BeNumerically("~", connected+absenceLimit, changeEvery))
	})
}

func TestTheReportIsServedWhenTheGameDayIsOver(t *testing.T) {
	g, e, v := NewWithT(t), newFake(), newVisitor(t)
	s := open(t, e, "")
	v.enter(s.FacilitatorURL())
	g.Expect(v.get(at(t, s.WallURL(), "/wall/report")).status).To(Equal(http.StatusNotFound))
	g.Expect(v.post(at(t, s.WallURL(), "/facilitator/close"), nil).status).To(Equal(http.StatusConflict))

	over := stageAt(Over)
	over.Wall.Report = filepath.Join(t.TempDir(), "after-action.html")
	g.Expect(os.WriteFile(over.Wall.Report, []byte("the report"), 0o600)).To(Succeed())
	e.change(func(s *Stage) { *s = over })
	g.Expect(v.get(at(t, s.WallURL(), "/wall/report")).text).To(Equal("the report"))
	g.Expect(v.post(at(t, s.WallURL(), "/facilitator/close"), nil).status).To(Equal(http.StatusNoContent))
}

func TestPreparedHintsAreSentInOrderAfterTheStrike(t *testing.T) {
	g, e := NewWithT(t), newFake()
	s := open(t, e, "")
	g.Expect(s.sendPreparedHint(t.Context(), nil)).To(MatchError(ContainSubstring("no fault has been injected yet")))

	struck := stageAt(Alarm)
	struck.Wall.Hints = nil
	struck.PreparedHints = []string{"weak", "strong"}
	e.change(func(s *Stage) { *s = struck })
	for range struck.PreparedHints {
		g.Expect(s.sendPreparedHint(t.Context(), nil)).To(Succeed())
	}
	g.Expect(s.sendPreparedHint(t.Context(), nil)).To(MatchError(ErrRefused))
	g.Expect(e.Wall().Hints).To(HaveExactElements(HaveField("Text", "weak"), HaveField("Text", "strong")))
}

func TestATunnelReachesOnlyTheWallEvenWithTheFacilitatorsToken(t *testing.T) {
	g := NewWithT(t)
	s := open(t, newFake(), "")
	status := func(method, address string) int {
		r := httptest.NewRequest(method, address, nil)
		r.AddCookie(&http.Cookie{Name: s.facilitator.cookie, Value: s.facilitator.token})
		answer := httptest.NewRecorder()
		s.WallHandler().ServeHTTP(answer, r)
		return answer.Code
	}
	g.Expect(status(http.MethodGet, "http://localhost/wall")).To(Equal(http.StatusOK))
	g.Expect(status(http.MethodGet, "http://rebound.example/wall")).To(Equal(http.StatusMisdirectedRequest))
	g.Expect(status(http.MethodGet, "http://localhost/facilitator")).To(Equal(http.StatusNotFound))
	g.Expect(status(http.MethodGet, "http://localhost/facilitator/events")).To(Equal(http.StatusNotFound))
	for path := range s.actions() {
		if strings.HasPrefix(path, "/facilitator") {
			g.Expect(status(http.MethodPost, "http://localhost"+path)).To(Equal(http.StatusMethodNotAllowed), path)
		}
	}
}
