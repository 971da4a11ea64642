package team

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
)

func TestWallCountsAnApplicationsOutageFromTheStrikeWithoutPauses(t *testing.T) {
	record := harness.ApplicationRecord{Name: "orders", States: []harness.ApplicationState{
		{At: 1, Status: harness.ApplicationDown}, {At: 5, Status: harness.ApplicationUp, Text: "pg-1"},
		{At: 20, Status: harness.ApplicationUnseen}, {At: 25, Status: harness.ApplicationDown},
		{At: 32, Status: harness.ApplicationUp, Text: "pg-1"}, {At: 40, Status: harness.ApplicationUp, Text: "pg-2"},
	}}
	want := gameday.Application{Name: "orders", Status: harness.ApplicationUp, Since: 32, Outage: 5, Text: "pg-2", Former: "pg-1"}
	day := &harness.GameDayRecord{Pauses: []harness.PauseRecord{{From: 30, To: 45}}}
	if got := applicationOnWall(record, 10, 50, day.Paused); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
