package terminal

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOnlyMilestonesKeepsWarningsAndBreaksALongSilence(t *testing.T) {
	var got string
	show := OnlyMilestones(func(e harness.Event) { got += e.Text + "; " })
	show(harness.Event{Kind: harness.StepEvent, Text: "first"})
	show(harness.Event{At: time.Second, Kind: harness.StepEvent, Text: "soon"})
	show(harness.Event{At: time.Second, Kind: harness.WarningEvent, Text: "warning"})
	show(harness.Event{At: time.Minute, Kind: harness.StepEvent, Text: "late"})
	if want := "first; warning; late; "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
