package outage

import (
	"slices"
	"time"
)

// Silence is a time without an acknowledgement. Its offsets are whole milliseconds, so that totals add up as printed.
type Silence struct {
	From time.Duration // Return of the last acknowledgement before it
	To   time.Duration // Return of the first after it; if Open, the end of watching
	Open bool
}

// Length is how long it lasted.
func (s Silence) Length() time.Duration { return s.To - s.From }

// settleOrder is how much earlier an acknowledgement may be than one that was recorded before it. The ledger promises a
// few milliseconds. A second is generous, and holds some dozen probes.
const settleOrder = time.Second

// silences finds the gaps in a stream of acknowledgements that is almost in order. Its memory does not grow with their
// number.
type silences struct {
	threshold time.Duration
	from      time.Duration // gaps that ended before do not count
	until     time.Duration // a silence that was not yet a gap by then does not count

	acks    int64
	since   int64           // of these, after the start of watching
	pending []time.Duration // sorted acknowledgements that an earlier one may still precede
	last    time.Duration   // greatest offset that is in order
	begun   bool            // last is an acknowledgement, not the start of watching
	tried   time.Duration   // when a request was last sent that was not acknowledged
	found   []Silence
}

func newSilences(threshold, from, until time.Duration) *silences {
	return &silences{threshold: threshold, from: from, until: until, last: from}
}

// ack takes the next acknowledgement.
func (s *silences) ack(at time.Duration) {
	s.acks++
	if at > s.from {
		s.since++
	}
	place, _ := slices.BinarySearch(s.pending, at)
	s.pending = slices.Insert(s.pending, place, at)
	for s.pending[0] < s.pending[len(s.pending)-1]-settleOrder {
		s.inOrder(s.pending[0])
		s.pending = s.pending[1:]
	}
}

// attempt takes a request that was not acknowledged, and when it was sent.
func (s *silences) attempt(at time.Duration) { s.tried = max(s.tried, at) }

func (s *silences) inOrder(at time.Duration) {
	if s.begun || at > s.last {
		s.close(at, false)
	}
	// The first acknowledgement may precede the start of watching: the gap
	// that the strike makes begins at the last acknowledgement before it.
	if !s.begun || at > s.last {
		s.last = at
		s.begun = true
	}
}

// close ends the silence since the last acknowledgement.
func (s *silences) close(at time.Duration, open bool) {
	gap := Silence{From: s.last.Round(time.Millisecond), To: at.Round(time.Millisecond), Open: open}
	if gap.Length() <= s.threshold || at <= s.from || s.last >= s.until-s.threshold {
		return
	}
	s.found = append(s.found, gap)
}

// service ends the stream. A last gap that did not end reaches to the last attempt, because silence after clients stopped
// asking is no outage.
func (s *silences) service() Service {
	for _, at := range s.pending {
		s.inOrder(at)
	}
	if s.tried > s.last {
		s.close(s.tried, true)
	}
	n := len(s.found)
	return Service{Acks: s.acks, Since: s.since, Gaps: s.found, Open: n > 0 && s.found[n-1].Open}
}
