package outage_test

import (
	"maps"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/outage"
)

func TestOwnTimeIsTheStrikeAndThePreparation(t *testing.T) {
	const s = time.Second
	marks := map[harness.Mark]time.Duration{
		harness.Struck: 10 * s, harness.TookEffect: 11 * s, harness.Detected: 12 * s, harness.QuorumLost: 13 * s, harness.ProcedureBegan: 20 * s,
	}
	steps := []harness.StepRecord{{Number: 1}}
	runbook := &harness.Evidence{Marks: marks, Steps: steps}
	elected := &harness.Evidence{Marks: maps.Clone(marks), Steps: steps}
	elected.Marks[harness.ElectionAwaited] = 19 * s
	for _, c := range []struct {
		name           string
		ev             *harness.Evidence
		from, to, want time.Duration
	}{
		{"down from before the strike", runbook, 9 * s, 30 * s, 8 * s},
		{"down from the preparation on", runbook, 18 * s, 30 * s, 2 * s},
		{"an election that ends by itself", runbook, 10 * s, 15 * s, 0},
		{"a slow election that the drill waits for", elected, 11 * s, 30 * s, s},
		{"a gap that the runbook makes", runbook, 21 * s, 30 * s, 0},
		{"no recovery", &harness.Evidence{Marks: marks}, 10 * s, 30 * s, 0},
		{"a game day", &harness.Evidence{Marks: marks, Steps: steps, GameDay: &harness.GameDayRecord{}}, 10 * s, 30 * s, 0},
	} {
		if got := outage.Own(c.ev, []outage.Silence{{From: c.from, To: c.to}}); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}
