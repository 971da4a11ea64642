package terminal

import (
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// LogWarnings is how many warnings of a drill OnlyPhases passes on.
const LogWarnings = 4

// logLines is how many events of each kind a log shows. The first event of the drill describes its scenario.
var logLines = map[harness.EventKind]int{
	harness.DrillEvent: 1, harness.PhaseEvent: 4, harness.FaultEvent: 3, harness.WarningEvent: LogWarnings,
}

// longPhase is the time after which a phase's event is shown without being counted, because it may report progress.
const longPhase = 10 * time.Second

// OnlyPhases returns a function that passes on only a drill's phases, and its first faults and warnings. So the length of a log
// does not depend on the runbook.
func OnlyPhases(show func(harness.Event)) func(harness.Event) {
	counts := map[harness.EventKind]int{}
	var latest, latestPhase time.Duration
	return func(e harness.Event) {
		if e.At < latest { // the second drill of --twice has started
			clear(counts)
		}
		latest = e.At
		if e.Routine && e.Kind != harness.PhaseEvent {
			return
		}
		if e.Kind == harness.PhaseEvent {
			isLate := e.At-latestPhase >= longPhase
			latestPhase = e.At
			if isLate {
				show(e)
				return
			}
		}

		counts[e.Kind]++
		excess := counts[e.Kind] - logLines[e.Kind]
		if excess <= 0 {
			show(e)
		} else if excess == 1 && (e.Kind == harness.WarningEvent || e.Kind == harness.FaultEvent) {
			show(harness.Event{At: e.At, Kind: e.Kind, Serving: e.Serving, Text: "more " + string(e.Kind) + "s follow: see timeline.jsonl in the evidence"})
		}
	}
}
