package diagnosis

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestEvaluatedCodeBelongsToTheCaller(t *testing.T) {
	var ev harness.Evidence
	ev.RunbookFile.Sources = []harness.RunbookSource{{Name: "lib.sh", Text: `call() { ssh m1 'eval "$(cat)"'; }`}}
	for i, caller := range []string{"restore.sh:5", "restore.sh:6"} {
		place := "lib.sh:1, called from " + caller
		ev.Steps = append(ev.Steps, harness.StepRecord{Number: i + 1, Host: "m1", Kind: harness.StepCommand, Place: place})
		ev.Calls = append(ev.Calls, harness.StepCall{Step: i + 1, Host: "m1", Place: place, Program: "eval", Action: harness.ActionChange})
	}

	d := newDrill(&ev, nil, nil)
	if got, want := d.ownFrame(d.lines[1]), "restore.sh:6"; got != want {
		t.Errorf("got the line %s, want %s", got, want)
	}
}
