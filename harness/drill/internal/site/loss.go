package site

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// LoseForGood marks the affected hosts that are powered off as permanently lost. The documented procedures assume that they are
// lost, and powering them on would undo the disaster.
func (hs *Hosts) LoseForGood(ctx context.Context, struck []string) {
	for _, name := range struck {
		if h := hs.Named(name); h != nil && IsOff(ctx, h) {
			hs.mu.Lock()
			hs.forGood[h] = true
			hs.mu.Unlock()
		}
	}
}

// ForgetGone takes destroyed hosts off the list, which frees their names.
func (hs *Hosts) ForgetGone(ctx context.Context) {
	for _, h := range hs.Present() {
		_, err := h.Etcd(ctx)
		hs.NoteLost(h, err)
		if errors.Is(err, harness.ErrHostGone) {
			hs.Forget(h.Name())
		}
	}
}

// Forget takes a host off the list.
func (hs *Hosts) Forget(name string) {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	hs.byName[name] = nil
}

// SetAside takes a host that is off from the list, so that it counts as gone although it still has its disk.
func (hs *Hosts) SetAside(name string) {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	if h := hs.byName[name]; h != nil {
		hs.away = append(hs.away, h)
		hs.byName[name] = nil
	}
}

// Away returns the hosts that were set aside.
func (hs *Hosts) Away() []harness.Host {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return slices.Clone(hs.away)
}

// InPlaceOf returns the name of the machine that has taken a host's place, or else the host's own name.
func (hs *Hosts) InPlaceOf(name string) string {
	if successor := hs.cluster.Renamed[name]; successor != "" && hs.Named(name) == nil {
		return successor
	}
	return name
}

// IsOff reports whether a host is off.
func IsOff(ctx context.Context, h harness.Host) bool {
	_, err := h.Etcd(ctx)
	return errors.Is(err, harness.ErrHostOff)
}

// destroyLost destroys a permanently lost host and its disk, so that a new host can take its name and addresses. It returns an error
// for any other host.
func (hs *Hosts) destroyLost(ctx context.Context, h harness.Host) error {
	if !hs.IsLost(h) {
		return fmt.Errorf("%w: create host %s: a host with that name already exists", ErrMistake, h.Name())
	}
	if err := h.Destroy(ctx); err != nil {
		return err
	}
	hs.Forget(h.Name())
	return nil
}

// IsLost reports whether a host is permanently lost.
func (hs *Hosts) IsLost(h harness.Host) bool {
	hs.mu.Lock()
	defer hs.mu.Unlock()
	return hs.forGood[h]
}

// MayPowerOn returns an error if a recovery cannot power the host on.
func (hs *Hosts) MayPowerOn(h harness.Host) error {
	if hs.IsCutOff(h) {
		return fmt.Errorf("%w: %s is unreachable, and cannot be powered on or off", ErrMistake, h.Name())
	}
	if hs.IsLost(h) {
		return hint.Add(fmt.Errorf("%w: %s is permanently lost in this drill, and cannot be powered on", ErrMistake, h.Name()),
			"run firedrill host new NAME to create an empty host")
	}
	return nil
}

// LeftBehind reports whether a host is not expected to be part of the recovered cluster. That applies to an unreachable host,
// and to a powered-off host if the recovery completed and pointed clients at other hosts. With evenIfOn, a host without an etcd
// manifest is treated as powered off. Any other powered-off host counts as a missing member.
func (hs *Hosts) LeftBehind(ctx context.Context, h harness.Host, evenIfOn bool) bool {
	if hs.IsCutOff(h) {
		return true
	}
	p := hs.recorder.Evidence().Procedure
	if !p.Completed || len(p.Announced) == 0 || slices.Contains(p.Announced, h.Name()) {
		return false
	}
	state, err := h.Etcd(ctx)
	hs.NoteLost(h, err)
	return errors.Is(err, harness.ErrHostOff) || (err == nil && evenIfOn && !state.Manifest)
}
