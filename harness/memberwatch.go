package harness

import (
	"hash/fnv"
	"strconv"
)

// MemberWatch records the events that one etcd process sent to a watcher that was connected only to that process. The watcher
// covers the traffic's keys.
type MemberWatch struct {
	Host  string      `json:"host"`
	Spans []WatchSpan `json:"spans"` // in order of revision
	// Disorder describes the first change that came twice or out of order, "" if none did.
	Disorder string `json:"disorder,omitempty"`
	// Current is true if the process still ran when the traffic ended.
	Current bool `json:"current,omitempty"`
	// Awaited is the last acknowledged revision. If Current is true, the drill waited for the watcher to receive it.
	Awaited int64 `json:"awaited_revision,omitempty"`
}

// Last returns the revision of the last change, 0 if there was none.
func (w MemberWatch) Last() int64 {
	if len(w.Spans) == 0 {
		return 0
	}
	return w.Spans[len(w.Spans)-1].To
}

// WatchSpan sums up all changes from one revision to another, so that evidence need not hold each of them once per member.
type WatchSpan struct {
	From   int64  `json:"from_revision"`
	To     int64  `json:"to_revision"`
	Events int64  `json:"events"`
	Digest uint64 `json:"digest,string"`
}

// Add counts a change. The digest does not depend on the order of the calls.
func (s *WatchSpan) Add(e WatchEvent) {
	line := append(strconv.AppendInt(make([]byte, 0, 128), e.Revision, 10), ' ') // as from fmt.Println, which is much slower
	line = append(strconv.AppendBool(line, e.Delete), ' ')
	line = append(strconv.AppendUint(line, e.Value, 10), ' ')
	h := fnv.New64a()
	h.Write(append(append(line, e.Key...), '\n'))
	s.Events++
	s.Digest += h.Sum64()
}
