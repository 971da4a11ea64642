package gameday

import (
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestFacilitatorSeesOneClockAndTheUsersHostNames(t *testing.T) {
	const second = time.Second
	v := viewOfStage(Stage{
		Wall:     Wall{Phase: Alarm, Now: 278 * second, Alarm: 73 * second, Clock: 195 * second, Within: 600 * second, Left: 402 * second},
		StrikeAt: 70 * second,
		Pauses:   []harness.PauseRecord{{From: 100 * second, To: 110 * second}},
		Hosts:    []Inside{{Name: "m1", Hostname: "db-1"}},
		Struck:   []harness.FaultRecord{{At: 70 * second, Hosts: []string{"m1"}}},
		Steps:    []Step{{At: 60 * second}, {At: 278 * second, Host: "m1", Command: "echo m1"}},
	}).at(278 * second)

	steps := v.Tables["steps"].Rows
	for name, c := range map[string]struct{ got, want string }{
		"the clock":                    {v.Texts["clock"].Running, "3:18"},
		"the time of the last command": {steps[0].Cells[0].Text, "3:18"},
		"a time before the strike":     {steps[1].Cells[0].Text, "−0:10"},
		"the command":                  {steps[0].Cells[3].Text, "echo m1"},
		"the command's host":           {steps[0].Cells[2].Text, "db-1"},
		"the victim":                   {v.Tables["struck"].Rows[0].Cells[1].Text, "db-1"},
		"the host":                     {v.Tables["hosts"].Rows[0].Cells[0].Text, "db-1"},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %q, want %q", name, c.got, c.want)
		}
	}
}
