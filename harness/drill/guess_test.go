package drill_test

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/guess"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

func TestAnUnsupportedCallOfABackupJobPreventsAPass(t *testing.T) {
	recorder := &record.Recorder{}
	host := guess.Recorder{Site: &site.Site{Recorder: recorder}, Host: "m1"}
	for _, report := range []realstep.Step{
		{Kind: realstep.Unreached, Title: "monitoring.example"},
		{Kind: realstep.Lack, Key: string(harness.LacksProgram), Title: "crictl with this command or flag"},
	} {
		if _, err := host.Do(t.Context(), report.Call(""), harness.Streams{}); err != nil {
			t.Fatal(err)
		}
	}
	if got := recorder.Evidence().Limitations; len(got) != 1 || !got[0].PreventsPass {
		t.Errorf("got %+v, want one limitation that prevents a pass", got)
	}
}
