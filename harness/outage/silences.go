package outage

import (
	"slices"
	"time"
)

// Silence is a period in which no write was acknowledged. Its bounds are rounded to milliseconds, so that the printed lengths
// add up to the printed total.
type Silence struct {
	From time.Duration // the time of the last acknowledgement before the period
	To   time.Duration // the time of the next acknowledgement or, if Open, of the last failed request
	Open bool
}

// Length returns the duration of the period.
func (s Silence) Length() time.Duration { return s.To - s.From }

// reorderWindow is how far out of order acknowledgements may be in the operation log. The log is out of order by only a few
// milliseconds, so a second is generous, and requires buffering only a few dozen probes.
const reorderWindow = time.Second

// silences finds the gaps in a stream of acknowledgements that is almost in order. Its memory does not grow with their
// number.
type silences struct {
	threshold time.Duration
	from      time.Duration // gaps that ended before this time are ignored
	until     time.Duration // gaps that had not exceeded the threshold by this time are ignored

	acks    int64
	since   int64           // the number of acknowledgements after from
	pending []time.Duration // a sorted buffer that puts acknowledgements in order
	last    time.Duration   // the time of the last acknowledgement taken from pending
	begun   bool            // last is the time of an acknowledgement, and not its initial value
	tried   time.Duration   // when a request was last sent that was not acknowledged
	found   []Silence
}

func newSilences(threshold, from, until time.Duration) *silences {
	return &silences{threshold: threshold, from: from, until: until, last: from}
}

// ack records an acknowledgement at the given time.
func (s *silences) ack(at time.Duration) {
	s.acks++
	if at > s.from {
		s.since++
	}
	place, _ := slices.BinarySearch(s.pending, at)
	s.pending = slices.Insert(s.pending, place, at)
	for s.pending[0] < s.pending[len(s.pending)-1]-reorderWindow {
		s.inOrder(s.pending[0])
		s.pending = s.pending[1:]
	}
}

// attempt records that a request sent at the given time was not acknowledged.
func (s *silences) attempt(at time.Duration) { s.tried = max(s.tried, at) }

func (s *silences) inOrder(at time.Duration) {
	if s.begun || at > s.last {
		s.close(at, false)
	}
	// The first acknowledgement may precede s.from, because the outage begins at the last acknowledgement before the fault.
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

// service processes the buffered acknowledgements, and returns the result. An outage that never ended lasts until the last
// failed request, because the time after the clients stopped sending does not count.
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
