package check

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestARestartInTheEmptiedDirectoryShowsThatNothingStoppedEtcd(t *testing.T) {
	for name, c := range map[string]struct {
		start harness.EtcdStart
		want  harness.Verdict
	}{
		"by the supervisor": {harness.EtcdStart{Data: harness.NoData, Unasked: true}, harness.Violated},
		"by the runbook":    {harness.EtcdStart{Data: harness.NoData}, harness.Held},
		"to join":           {harness.EtcdStart{Data: harness.NoData, Unasked: true, Joins: true}, harness.Held},
		"from its own data": {harness.EtcdStart{Data: harness.OwnData, Unasked: true}, harness.Held},
	} {
		ev := &harness.Evidence{
			Hosts:   []string{"m1"},
			Marks:   map[harness.Mark]time.Duration{harness.ProcedureEnded: 9},
			Steps:   []harness.StepRecord{{Number: 1, At: 2}},
			Effects: []harness.StepEffect{{Step: 1, Host: "m1", At: 4, Object: harness.ObjectData, Change: harness.ChangeRemoved}},
			Starts:  []harness.HostStart{{Host: "m1", At: 3, EtcdStart: &c.start}},
		}
		if got := (StoppedBeforeRestore{}).Judge(ev); got.Verdict != c.want {
			t.Errorf("a start %s: got %+v, want %s", name, got, c.want)
		}
	}
}
