package player

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOnlyExitsWithoutAFaultAreCrashes(t *testing.T) {
	fatal, panicked := harness.EtcdExit{Code: 1, Words: "no peers"}, harness.EtcdExit{Code: 2, Words: "panic"}
	joining := func(h *health) {
		h.takeDown("m1", true)
		h.bringUp("m1")
	}
	for name, c := range map[string]struct {
		before        func(*health)
		exit          harness.EtcdExit
		listed, loops bool
	}{
		"it runs":                {func(*health) {}, fatal, true, true},
		"it is stopped":          {func(*health) {}, harness.EtcdExit{Asked: true}, false, false},
		"a fault keeps it down":  {func(h *health) { h.takeDown("m1", false) }, panicked, false, false},
		"it joins":               {joining, fatal, false, true},
		"it joins, and panics":   {joining, panicked, true, true},
		"it joins under a fault": {func(h *health) { joining(h); h.disturb() }, fatal, false, false},
		"it has joined":          {func(h *health) { joining(h); h.serves("m1") }, fatal, true, true},
	} {
		h := newHealth()
		c.before(h)
		for range maxExits {
			h.note(harness.HostEvent{Host: "m1", Kind: harness.EtcdExited, Exit: &c.exit})
		}
		if listed := slices.Equal(h.unexplained(), []string{c.exit.String()}); listed != c.listed || (h.crashLoop() != nil) != c.loops {
			t.Errorf("%s: got the crashes %q and the loop %v, want listed: %v, and a loop: %v", name, h.unexplained(), h.crashLoop(), c.listed, c.loops)
		}
	}
}

func TestARefusalOfEtcdIsNotAFailure(t *testing.T) {
	for last, refused := range map[error]bool{rpctypes.ErrUnhealthy: true, rpctypes.ErrPermissionDenied: true, context.DeadlineExceeded: false} {
		got := unfinished(outcome{err: stalledError{fmt.Errorf("the wait timed out: %w", last)}}, 1)
		if (got.Refused != "") != refused || (got.Failed != "") == refused {
			t.Errorf("%v: got %+v, want refused: %v", last, got, refused)
		}
	}
}
