package team

import (
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"
)

func TestTheLobbyLastsUntilTheStart(t *testing.T) {
	for name, c := range map[string]struct {
		invited     []string
		afterMinute func(*state) error
		want        time.Duration
	}{
		"nobody is invited": {nil, (*state).Resume, 0},
		"it is started":     {[]string{"ana"}, func(e *state) error { return e.start("started") }, time.Minute},
		"it is stopped":     {[]string{"ana"}, func(e *state) error { return e.Stop("lunch") }, time.Minute},
		"nobody starts it":  {[]string{"ana"}, func(e *state) error { return e.Hint("welcome") }, longestLobby},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := NewWithT(t)
			opened := time.Now()
			e := newState(false, time.Hour, func() time.Duration { return time.Since(opened) }, t.Logf)
			e.openLobby(c.invited)
			defer time.AfterFunc(time.Minute, func() { g.Expect(c.afterMinute(e)).To(Succeed()) }).Stop()
			g.Expect(e.awaitStart(t.Context())).To(Succeed())
			g.Expect(time.Since(opened)).To(Equal(c.want), name)
		})
	}
}
