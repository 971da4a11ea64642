package drill

import (
	"context"
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

// stoppedHost has an etcd that ran with snapshot-count=10000, which is the default since 3.6, and with a flag of 3.5.
type stoppedHost struct{ harness.Host }

const snapshotCount, flagOf35 = "snapshot-count=10000", "experimental-initial-corrupt-check=true"

func (stoppedHost) Name() string { return "m1" }

func (stoppedHost) Etcd(context.Context) (harness.EtcdState, error) {
	return harness.EtcdState{Settings: snapshotCount + "\n" + flagOf35}, nil
}

func TestUntouchedSettingsAreNotDropped(t *testing.T) {
	hosts, want := []harness.Host{stoppedHost{}}, []string{snapshotCount, flagOf35}
	ev := &harness.Evidence{Before: []harness.MemberView{{Host: "m1", Version: "3.5.21"}}}
	ev.Settings.Before.Members = memberSettings(t.Context(), ev, hosts, ev.Before)
	for name, version := range map[string]string{"no member answers": "", "after an upgrade": "3.6.4"} {
		if got := memberSettings(t.Context(), ev, hosts, []harness.MemberView{{Host: "m1", Version: version}})["m1"]; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestSettingsOfAnEndedTemporaryEtcdAreLeftOut(t *testing.T) {
	ev := &harness.Evidence{Starts: []harness.HostStart{{Host: "m1", EtcdStart: &harness.EtcdStart{ByHand: true}}}}
	if got := memberSettings(t.Context(), ev, []harness.Host{stoppedHost{}}, nil); len(got) > 0 {
		t.Errorf("got %q, want no settings", got)
	}
}
