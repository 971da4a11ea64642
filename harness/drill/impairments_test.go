package drill_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/process"
)

// The team heals a cut link and a full disk, which is not taken for this machine's. It overlooks a third fault.
func TestFacilitatorImpairsAHost(t *testing.T) {
	t.Parallel()
	parts := harness.Faultable{Network: true, Disk: true}
	if err := process.Supports(parts); err != nil {
		t.Skip(err)
	}
	p := plays(t, stoppedByHand(), drill.Options{Faultable: parts}, func(ctx context.Context, m mate) {
		order := func(kind string, want error) {
			if err := m.Inject(ctx, gameday.Order{Kind: kind, Host: "m1"}); !errors.Is(err, want) {
				t.Errorf("%s: %v, want %v", kind, err, want)
			}
		}
		down := func(w gameday.Wall) bool { return !serves(w) }
		m.awaitStrike(ctx, "nothing serves", down)
		m.does(ctx, bastion.Exec, "m1", "touch", "/root/seen") // which waits for the recovery to begin
		order("flip-database", gameday.ErrRefused)
		m.does(ctx, bastion.Start, "m1")
		m.await(ctx, "it serves", serves)
		m.does(ctx, bastion.Exec, "m1", "sh", "-c", "rm "+harness.DataDir+"/member/snap/*.snap")
		order("flip-snapshot", gameday.ErrRefused) // there is no file to damage
		for kind, text := range map[string]string{"cut-clients": "isolate m1 from the clients", "disk-full": "fill the file system of m1"} {
			order(kind, nil)
			m.await(ctx, "nothing serves", down)
			says(t, m.does(ctx, bastion.Heal, "m1"), text)
			m.await(ctx, "it serves again", serves)
		}
		order("delay", nil)
		m.does(ctx, bastion.Done)
	})
	broken := slices.DeleteFunc(p.report.Findings, func(f harness.Finding) bool { return f.Kind != harness.Promise || f.Verdict != harness.Violated })
	if len(broken) != 1 || broken[0].Check != "faults-healed" || len(p.evidence.Faults) != 4 || len(p.evidence.FullDisks) != 0 {
		t.Errorf("got the broken checks %+v\nfaults: %+v\nfull disks: %+v\nwant only faults-healed, 4 faults and no full disk", broken, p.evidence.Faults, p.evidence.FullDisks)
	}
}
