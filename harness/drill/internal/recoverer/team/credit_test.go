package team

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestFirstChangeGoesToTheCommandThatMadeIt(t *testing.T) {
	const s = time.Second
	steps := []harness.StepRecord{
		{Number: 1, At: 5 * s, By: "ann", Host: "m1", Command: "sudo systemctl restart etcd"}, // before the strike
		{Number: 2, At: 11 * s, By: "ann", Command: "rm notes.txt"},
		{Number: 3, At: 12 * s, By: "ann", Host: "m1", Command: "sudo lsof -i :2379"},
		{Number: 4, At: 13 * s, By: "ann", Host: "m1", Command: "systemctl stop etcd", Output: harness.Output{ExitCode: 1}},
		{Number: 5, At: 20 * s, By: "bob", Host: "m2", Command: "sudo rm /var/log/old.log"},
		{Number: 6, At: 30 * s, By: "bob", Host: "m1", Command: "sudo systemctl stop etcd", Took: 7 * s},
		{Number: 7, At: 32 * s, By: "ann", Host: "m1", Command: "sudo vim /etc/default/etcd", Took: 60 * s},
		{Number: 8, At: 40 * s, By: "bob", Host: "m3", Command: "./fix.sh"},
		{Number: 9, At: 50 * s, By: "bob", Host: "m1", Command: "sudo lsof -i"},
	}
	edit := harness.StepEffect{Step: 7, At: 92 * s}
	for name, c := range map[string]struct {
		seen harness.Evidence
		want int
	}{
		"no effect":                          {want: 5},
		"an effect before the strike":        {harness.Evidence{Effects: []harness.StepEffect{{Step: 1, At: 5 * s}}}, 5},
		"an edit":                            {harness.Evidence{Effects: []harness.StepEffect{edit}}, 7},
		"an effect before the edit is saved": {harness.Evidence{Effects: []harness.StepEffect{{Step: 8, At: 40 * s}, edit}}, 8},
		"a look after the edit is saved":     {harness.Evidence{Effects: []harness.StepEffect{{Step: 9, At: 50 * s, Host: "m1", Name: "/etc/default/etcd"}}}, 7},
		"a stop beside an editor":            {harness.Evidence{Exits: []harness.HostExit{{Host: "m1", At: 37 * s, Asked: true}}}, 6},
		"a start just after a script":        {harness.Evidence{Starts: []harness.HostStart{{Host: "m3", At: 41 * s, EtcdStart: &harness.EtcdStart{}}}}, 8},
		"a crash loop": {harness.Evidence{
			Exits:  []harness.HostExit{{Host: "m1", At: 12 * s, Code: 1}},
			Starts: []harness.HostStart{{Host: "m1", At: 12 * s, EtcdStart: &harness.EtcdStart{Unasked: true}}},
		}, 5},
	} {
		c.seen.Steps = steps
		if got, want := firstChange(&c.seen, 10*s), deedOf(steps[c.want-1]); got != want {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
	if got := firstChange(&harness.Evidence{Steps: steps[:4]}, 10*s); got.By != "" {
		t.Errorf("got %+v, want no change", got)
	}
}
