package manual

import (
	"context"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestTheDrillWaitsForEveryJobThatWasLeftRunning(t *testing.T) {
	r := begun(t)
	jobs := []harness.LeftRunning{{Host: "m1", Command: "sleep 10"}, {Host: "m2", Command: "sleep 1"}}
	r.recorder.SetLeftRunning(jobs)
	asked := 0
	r.Left = func(context.Context) []harness.LeftRunning {
		if asked++; asked > 4 {
			return nil
		}
		return jobs[:1]
	}
	r.settle(t.Context())
	if left := r.recorder.Evidence().Procedure.Left; left[1].Ended == 0 || left[0].Ended <= left[1].Ended {
		t.Errorf("got %+v, want both jobs ended, and the one on m1 last", left)
	}
}
