package lifecycle

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Status is the state of etcd after a change.
type Status struct {
	Number int                `json:"number"` // counts the changes since the agent started
	State  harness.EtcdState  `json:"state"`
	Event  *harness.HostEvent `json:"event,omitempty"` // the change, if it is an event; without Host
}

// maxHistory is how many changes are retained, so that the harness also sees crashes from before it connected.
const maxHistory = 1024

// History holds the latest changes of etcd's state. It is safe for concurrent use.
type History struct {
	mu      sync.Mutex
	state   harness.EtcdState
	number  int
	kept    []Status
	changed chan struct{} // closed and replaced at every change
}

// NewHistory returns the history of a host on which nothing has run yet.
func NewHistory() *History { return &History{changed: make(chan struct{})} }

// Record changes the state. Either argument may be nil.
func (h *History) Record(change func(*harness.EtcdState), event *harness.HostEvent) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if change != nil {
		change(&h.state)
	}
	h.add(event)
}

// Update is Record for a caller that polls: it records nothing if there is neither a change nor an event.
func (h *History) Update(change func(*harness.EtcdState), event *harness.HostEvent) {
	h.mu.Lock()
	defer h.mu.Unlock()
	before := h.state
	change(&h.state)
	if h.state != before || event != nil {
		h.add(event)
	}
}

func (h *History) add(event *harness.HostEvent) {
	h.number++
	if len(h.kept) == maxHistory {
		h.kept = append(h.kept[:0], h.kept[1:]...)
	}
	h.kept = append(h.kept, Status{Number: h.number, State: h.state, Event: event})
	close(h.changed)
	h.changed = make(chan struct{})
}

// ForgetStarts resets the counts of starts and exits.
func (h *History) ForgetStarts() {
	h.Record(func(st *harness.EtcdState) {
		st.Starts = 0
		st.Exits = 0
		st.LastExit = nil
	}, nil)
}

// Latest returns the status, and a channel that is closed when it changes.
func (h *History) Latest() (status Status, changed <-chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return Status{Number: h.number, State: h.state}, h.changed
}

// Since returns the kept changes after a number.
func (h *History) Since(number int) (changes []Status, changed <-chan struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.kept[max(0, len(h.kept)-(h.number-number)):]), h.changed
}

// Stream writes every change as JSON, until ctx ends or a write fails.
func (h *History) Stream(ctx context.Context, w io.Writer) {
	last := 0
	out := json.NewEncoder(w)
	for {
		changes, changed := h.Since(last)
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

// Signal sends a signal to the etcd of the latest status, and calls AwaitSignal.
func (h *History) Signal(ctx context.Context, sig syscall.Signal) error {
	status, _ := h.Latest()
	if status.State.PID == 0 {
		return errors.New("etcd is not running")
	}
	etcd, err := os.FindProcess(status.State.PID)
	if err != nil {
		return err
	}
	if err := errors.Join(etcd.Signal(sig), etcd.Release()); err != nil {
		return err
	}
	return h.AwaitSignal(ctx, status.State.PID, sig)
}

// AwaitSignal waits until SIGSTOP or SIGCONT has taken effect on the etcd with this PID. For other signals it returns at once.
func (h *History) AwaitSignal(ctx context.Context, pid int, sig syscall.Signal) error {
	for sig == syscall.SIGSTOP || sig == syscall.SIGCONT {
		status, changed := h.Latest()
		if status.State.PID != pid {
			return fmt.Errorf("etcd exited in the meantime: %s", status.State)
		}
		if status.State.Paused == (sig == syscall.SIGSTOP) {
			break
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("etcd is still %s: %w", status.State, ctx.Err())
		}
	}
	return nil
}
