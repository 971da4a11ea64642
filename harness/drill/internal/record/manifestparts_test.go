package record

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestTheDigestsOfAManifestAreComparableButSalted(t *testing.T) {
	var r Recorder
	for _, part := range []harness.ManifestPart{{Content: "a", Action: "a"}, {Content: "b"}} {
		r.AddHostEvent(harness.HostEvent{Kind: harness.ManifestUnimitated, Host: "m1", Part: &part}, 0)
	}

	parts := r.Evidence().Unimitated
	if parts[0].Content == "a" || parts[0].Action != parts[0].Content || parts[1].Content == parts[0].Content || parts[1].Action != "" {
		t.Errorf("got %+v, want other digests than the host's, which are equal or empty where those are", parts)
	}
}
