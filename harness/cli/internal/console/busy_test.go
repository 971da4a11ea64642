package console

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestBusySpeaksOnlyOfSlowWork(t *testing.T) {
	for took, want := range map[time.Duration]string{time.Second: "", 3 * time.Second: "reading (2 s)\n", 13 * time.Second: "reading (2 s)\nreading (12 s)\n"} {
		synctest.Test(t, func(t *testing.T) {
			var said strings.Builder
			c := Console{Err: &said, Patience: 2 * time.Second}
			done := c.Busy(func() string { return "reading" })
			<-time.After(took)
			done()
			if said.String() != want {
				t.Errorf("after %v: got %q, want %q", took, said.String(), want)
			}
		})
	}
}
