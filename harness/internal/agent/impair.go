package agent

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/network"
)

// conditions describes the active network and disk faults to one agent.
type conditions struct {
	Parts   harness.Faultable
	Address string
	Links   network.Faults
	Disk    harness.DiskFault
}

// impairments holds the active network and disk faults of all hosts in a drill. The harness stores them, because they must
// survive a host's reboot.
type impairments struct {
	mu sync.Mutex // also held while sending, so that agents receive updates in order
	of map[*Host][]harness.Impairment
}

var _ harness.Impairable = (*Host)(nil)

// Faultable returns the parts that can fail.
func (h *Host) Faultable() harness.Faultable { return h.spec.Faultable }

// Impair adds an impairment, and returns when it is in force on every host that is on.
func (h *Host) Impair(ctx context.Context, i harness.Impairment) error {
	if parts := h.spec.Faultable; h.rack == nil || (i.Link != nil && !parts.Network) || (i.Disk != nil && !parts.Disk) {
		return h.wrap("impair", errors.New("the host was not built for this fault"))
	}
	if i.Disk != nil && (i.Disk.Error == harness.NoSpace || i.Disk.Capacity > 0) {
		h.fullUntil.Store(math.MaxInt64)
	}
	return h.rack.change(ctx, func() { h.rack.of[h] = append(h.rack.of[h], i) })
}

// IsFull reports whether an injected fault explains a "no space" error from etcd. That is the case while a fault limits the
// host's disk space, and shortly afterwards, because etcd's log arrives late. IsFull returns false if the real disk is also
// full.
func (h *Host) IsFull() bool {
	if time.Now().Unix() >= h.fullUntil.Load() {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), sendLimit)
	defer cancel()
	space, err := h.DiskSpace(ctx)
	return err != nil || space.RealFree >= walSegment
}

// walSegment is the size in bytes of a write-ahead log segment, etcd's largest single allocation.
const walSegment = 64_000_000

// DiskSpace returns the usage of the host's fault-injection file system.
func (h *Host) DiskSpace(ctx context.Context) (space harness.DiskUsage, err error) {
	var text bytes.Buffer
	if _, err := h.ask(ctx, "measure the disk of", request{Verb: verbDiskSpace}, harness.Streams{Out: &text}); err != nil {
		return space, err
	}
	err = json.Unmarshal(text.Bytes(), &space)
	return space, err
}

// Heal ends all impairments of the host.
func (h *Host) Heal(ctx context.Context) error {
	if h.rack == nil {
		return nil
	}
	defer func() { h.fullUntil.CompareAndSwap(math.MaxInt64, time.Now().Add(10*time.Second).Unix()) }()
	return h.rack.change(ctx, func() { h.rack.of[h] = nil })
}

// Impairments returns the host's active impairments.
func (h *Host) Impairments() []harness.Impairment {
	if h.rack == nil {
		return nil
	}
	h.rack.mu.Lock()
	defer h.rack.mu.Unlock()
	return slices.Clone(h.rack.of[h])
}

// change modifies the impairments and sends the result to every running host. It ignores the cancellation of ctx, because all
// hosts must agree on the state of each link.
func (r *impairments) change(ctx context.Context, change func()) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), sendLimit)
	defer cancel()
	if r.of == nil {
		r.of = map[*Host][]harness.Impairment{}
	}
	change()
	maps.DeleteFunc(r.of, func(h *Host, _ []harness.Impairment) bool { return h.gone() }) // a new host may have its address
	var errs []error
	for h := range r.of {
		err := h.send(ctx, r.conditionsOf(h))
		if !errors.Is(err, harness.ErrHostOff) && !errors.Is(err, harness.ErrHostGone) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

const sendLimit = time.Minute

func (h *Host) send(ctx context.Context, c *conditions) error {
	_, err := h.ask(ctx, "set up the network and the disk of", request{Verb: verbConditions, Conditions: c}, harness.Streams{})
	return err
}

func (r *impairments) conditionsOf(host *Host) *conditions {
	c := &conditions{Parts: host.spec.Faultable, Address: host.PeerAddress(), Links: network.Faults{}}
	for h, all := range r.of {
		var links []harness.LinkFault
		for _, i := range all {
			if i.Link != nil {
				links = append(links, *i.Link)
			}
			if d := i.Disk; d != nil && h == host {
				c.Disk = harness.DiskFault{
					Error: cmp.Or(d.Error, c.Disk.Error), Capacity: cmp.Or(d.Capacity, c.Disk.Capacity),
					WriteDelay: c.Disk.WriteDelay + d.WriteDelay, SyncDelay: c.Disk.SyncDelay + d.SyncDelay,
				}
			}
		}
		c.Links[h.PeerAddress()] = links
	}
	return c
}
