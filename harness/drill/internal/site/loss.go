package site

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// LoseForGood records which of the hosts that were struck are off. The documents call them
// lost, and to plug them in again would undo the disaster.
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

// IsOff reports whether a host is off.
func IsOff(ctx context.Context, h harness.Host) bool {
	_, err := h.Etcd(ctx)
	return errors.Is(err, harness.ErrHostOff)
}

// giveUp makes room for a new host with the same name and addresses. Only a host that is lost
// for good is given up, with its disk.
func (hs *Hosts) giveUp(ctx context.Context, h harness.Host) error {
	if !hs.IsLost(h) {
		return fmt.Errorf("%w: create host %s: a host with that name already exists", ErrMistake, h.Name())
	}
	if err := h.Destroy(ctx); err != nil {
		return err
	}
	hs.Forget(h.Name())
	return nil
}

// IsLost reports whether a host is off for good.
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

// LeftBehind reports whether the recovery is complete without this host: it points clients at other hosts, and this one
// is off. With evenIfOn, it is enough that the host has no manifest. Any other host that is off counts as missing.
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
