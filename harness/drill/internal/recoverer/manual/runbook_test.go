package manual

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
)

func TestAnUnsupportedCallOfARunbookPreventsAVerdict(t *testing.T) {
	r := &runbook{recorder: &record.Recorder{}}
	r.noteUnsupported(harness.HostEvent{Host: "m1", Kind: harness.EtcdBackOff})
	r.noteUnsupported(harness.HostEvent{Host: "m1", Kind: harness.CommandUnsupported, Text: "cp"})
	got := r.recorder.Evidence().Limitations
	if len(got) != 1 || !got[0].PreventsPass || !strings.Contains(got[0].Reason, "built-in cp") {
		t.Errorf("got %+v, want one limitation that names cp and prevents a pass", got)
	}
}
