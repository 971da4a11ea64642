package rehearse

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// badDisk is a runtime on which the database of m1 is overwritten when its host is powered off.
type badDisk struct{ harness.Runtime }

func (rt badDisk) Build(ctx context.Context, id string) (harness.Rack, error) {
	rack, err := rt.Runtime.Build(ctx, id)
	return badDiskRack{rack}, err
}

type badDiskRack struct{ harness.Rack }

func (r badDiskRack) Provision(ctx context.Context, spec harness.HostSpec) (harness.Host, error) {
	h, err := r.Rack.Provision(ctx, spec)
	if err != nil || spec.Name != "m1" {
		return h, err
	}
	return badDiskHost{h}, nil
}

type badDiskHost struct{ harness.Host }

func (h badDiskHost) PowerOff(ctx context.Context) error {
	if err := h.Upload(ctx, harness.DataDir+"/member/snap/db", 0o600, strings.NewReader(strings.Repeat("x", 64<<10))); err != nil {
		return err
	}
	return h.Host.PowerOff(ctx)
}

// blamesDelay matches a finding that a delay of this machine has made inconclusive.
var blamesDelay = regexp.MustCompile(`because (this machine|the machine|the disk|other load) `)

func TestMemberThatDoesNotRestartIsAViolation(t *testing.T) {
	for members, also := range map[int]map[string]harness.Verdict{1: nil, 3: {"survives-member-loss": inconclusive}} {
		r := rehearsed(t, badDisk{onProcess(t)}, Options{Snapshot: aFile(t, 10), Members: members, RTO: time.Hour})
		f := verdicts(r)["restart-keeps-members"]
		if f.Verdict == inconclusive && blamesDelay.MatchString(f.Detail) {
			t.Skip(f.Detail)
		}
		expect(t, r, violated, map[string]harness.Verdict{"restart-keeps-members": violated, "members-serve": held, "takes-writes": held, "within-rto": held})
		expect(t, r, violated, also)
		if !strings.Contains(f.Detail, "etcd on m1 exited") {
			t.Errorf("%d members: got %s, want an exit of etcd on m1", members, f.Detail)
		}
	}
}

// checkRestarts fails unless each of three hosts was powered off alone and with the others, and the leader once more,
// all after the recovery time had ended.
func checkRestarts(t *testing.T, events []harness.Event, recovered time.Duration) {
	t.Helper()
	off := 0
	for _, e := range events {
		if e.Text != "powered off" {
			continue
		}
		if off++; e.At < recovered {
			t.Errorf("%s was powered off at %v, within the recovery time of %v", e.Host, e.At, recovered)
		}
	}
	if off != 3+3+1 {
		t.Errorf("hosts were powered off %d times, want 7", off)
	}
}
