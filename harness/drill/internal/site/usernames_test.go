package site

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestProgressRenamesHostsButNotTheUsersText(t *testing.T) {
	cluster := &layout.Cluster{Members: []layout.Member{{Host: "m1", Hostname: "db-1"}, {Host: "m2", Hostname: "db-2"}}}
	for want, event := range map[string]harness.Event{
		"fault: lose db-1, db-2":         {Kind: harness.FaultEvent, Text: "fault: lose m1, m2"},
		"step 1 on db-1 by ann: ping m2": {Kind: harness.StepEvent, Text: "step 1 on m1 by ann: ping m2"},
		"a mistake: db-1 lost its data":  {Kind: harness.WarningEvent, Text: "a mistake: m1 lost its data", NoQuotation: true},
		"db-2: m1 is healthy":            {Kind: harness.RunbookEvent, Host: "m2", Text: "m1 is healthy"},
		"":                               {Kind: harness.TeamEvent, Text: "a hint from the facilitator: look at m1"},
	} {
		var got harness.Event
		UserNamesInProgress(cluster, func(e harness.Event) { got = e })(event)
		if got.Display != want || got.Text != event.Text {
			t.Errorf("got %+v, want the same text and the display %q", got, want)
		}
	}
}
