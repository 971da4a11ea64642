package terminal

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestALongPhaseKeepsShowingProgress(t *testing.T) {
	for interval, want := range map[time.Duration]int{time.Second: 4, time.Minute: 20} {
		shown := 0
		report := OnlyPhases(func(harness.Event) { shown++ })
		for i := range 20 {
			report(harness.Event{At: time.Duration(i) * interval, Kind: harness.PhaseEvent})
		}
		if shown != want {
			t.Errorf("one event every %s: got %d lines, want %d", interval, shown, want)
		}
	}
}
