package stored

import (
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOverloadDoesNotExplainTheTimeoutOfALostMember(t *testing.T) {
	const probe = "etcdctl --endpoints m3:2379 endpoint status"
	for name, c := range map[string]struct {
		command string
		starts  []harness.HostStart
		steps   []harness.StepRecord
		want    bool
	}{
		"the lost member":        {command: probe},
		"by its address":         {command: "sudo etcdctl --endpoints=https://192.0.2.3:2379 get a"},
		"started at other times": {command: probe, starts: []harness.HostStart{{Host: "m3"}, {Host: "m3", At: 70 * time.Second}}},
		"after a look at it":     {command: probe, steps: []harness.StepRecord{{Host: "m3", Looks: true}}},
		"a survivor too":         {command: "etcdctl --endpoints m3:2379,m1:2379 get a", want: true},
		"unknown endpoints":      {command: "etcdctl get a", want: true},
		"another command too":    {command: probe + "; etcdctl get a", want: true},
		"started again":          {command: probe, starts: []harness.HostStart{{Host: "m3", At: 20 * time.Second}}, want: true},
		"after a change there":   {command: probe, steps: []harness.StepRecord{{Host: "m3"}}, want: true},
	} {
		ev := failedWith(deadline, stalled(30, 60))
		ev.Site = []harness.SiteHost{{Host: "m1", Names: "m1"}, {Host: "m3", Names: "m3 192.0.2.3"}}
		ev.Gone = map[string]time.Duration{"m3": time.Second}
		ev.Steps[0].Command = c.command
		ev.Steps = slices.Concat(c.steps, ev.Steps)
		ev.Starts = c.starts
		if got := WasHindered(ev); got != c.want {
			t.Errorf("%s: got excused %t, want %t", name, got, c.want)
		}
	}
}
