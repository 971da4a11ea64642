package kubelet

import (
	"context"
	"encoding/json"
	"io"
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Status is the state of etcd after a change.
type Status struct {
	Number int                `json:"number"` // counts the changes since the agent started
	State  harness.EtcdState  `json:"state"`
	Event  *harness.HostEvent `json:"event,omitempty"` // the change, if it is an event; without Host
}

// maxHistory is how many changes are kept for a session that begins late, because etcd may have crashed before.
const maxHistory = 1024

// History holds the latest changes of etcd's state. It is safe for concurrent use.
type History struct {
	mu      sync.Mutex
	state   harness.EtcdState
	number  int
	kept    []Status
	changed chan struct{} // closed and replaced at every change
}

// Record changes the state. Either argument may be nil.
func (h *History) Record(change func(*harness.EtcdState), event *harness.HostEvent) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if change != nil {
		change(&h.state)
	}
	h.number++
	if len(h.kept) == maxHistory {
		h.kept = append(h.kept[:0], h.kept[1:]...)
	}
	h.kept = append(h.kept, Status{Number: h.number, State: h.state, Event: event})
	close(h.changed)
	h.changed = make(chan struct{})
}

// Latest returns the status, and a channel that is closed when it changes.
func (h *History) Latest() (status Status, changed <-chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return Status{Number: h.number, State: h.state}, h.changed
}

// since returns the kept changes after a number.
func (h *History) since(number int) (changes []Status, changed <-chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.kept[max(0, len(h.kept)-(h.number-number)):]), h.changed
}

// Stream writes every change as JSON, until ctx ends or a write fails.
func (h *History) Stream(ctx context.Context, w io.Writer) {
	last, out := 0, json.NewEncoder(w)
	for {
		changes, changed := h.since(last)
		for _, status := range changes {
			if out.Encode(status) != nil {
				return
			}
			last = status.Number
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}
