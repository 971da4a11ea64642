package player

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
)

// health tracks etcd's exits, to detect crash loops and unexplained crashes. It is safe for concurrent use.
type health struct {
	mu        sync.Mutex
	down      map[string]bool               // hosts whose etcd is not meant to run
	explained map[string]bool               // hosts whose etcd may exit until it serves again
	exits     map[string][]harness.EtcdExit // by host, since its etcd last served a request
	disturbed bool                          // a fault overlaps an operation
	crashes   []string
}

func newHealth() *health {
	return &health{down: map[string]bool{}, explained: map[string]bool{}, exits: map[string][]harness.EtcdExit{}}
}

// exitOfPanic is the status with which a Go program ends after a panic.
const exitOfPanic = 2

// note handles a host event, and records it if etcd exited by itself.
func (h *health) note(e harness.HostEvent) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if e.Kind != harness.EtcdExited || e.Exit == nil || e.Exit.Asked || e.Exit.Code < 0 || h.down[e.Host] {
		return
	}
	if !h.disturbed {
		h.exits[e.Host] = append(h.exits[e.Host], *e.Exit)
	}
	expected := h.explained[e.Host] && e.Exit.Code != exitOfPanic
	if text := e.Exit.String(); !expected && !slices.Contains(h.crashes, text) {
		h.crashes = append(h.crashes, text)
	}
}

// takeDown records that a host's etcd is meant to be down. If mayExit is set, exits other than panics are expected until it
// serves requests again.
func (h *health) takeDown(host string, mayExit bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.down[host] = true
	h.explained[host] = h.explained[host] || mayExit
	delete(h.exits, host)
}

// bringUp undoes takeDown.
func (h *health) bringUp(host string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.down, host)
}

func (h *health) isDown(host string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.down[host]
}

// serves records that a host's etcd has answered a linearizable read.
func (h *health) serves(host string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.explained, host)
	delete(h.exits, host)
}

// disturb keeps exits from counting as a crash loop until end is called, because a new member exits if it reaches no quorum.
func (h *health) disturb() (end func()) {
	set := func(disturbed bool) {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.disturbed = disturbed
	}
	set(true)
	return func() { set(false) }
}

func (h *health) isDisturbed() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.disturbed
}

// maxExits is the number of consecutive exits that counts as a crash loop.
const maxExits = 4

// crashLoop returns an error if an etcd that is meant to run keeps exiting.
func (h *health) crashLoop() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, host := range slices.Sorted(maps.Keys(h.exits)) {
		if exits := h.exits[host]; len(exits) >= maxExits {
			return fmt.Errorf("etcd on %s keeps exiting; last exit: %s", host, exits[len(exits)-1])
		}
	}
	return nil
}

// unexplained returns the exits that no fault explains, each text once.
func (h *health) unexplained() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.crashes)
}
