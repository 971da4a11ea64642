package drill_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Only the facilitator's page names the complication. The team cannot power the host on, and may give up safely.
func TestTeamMeetsAnUnreachableHost(t *testing.T) {
	needs.Declare(t, needs.Hosts, needs.Slow)
	t.Parallel()
	s := stoppedByHand()
	s.Given.Members, s.Break = 3, []harness.Fault{fault.StopEtcd{Who: harness.Hosts("m2")}}
	p := plays(t, s, drill.Options{Complication: harness.HostUnreachable}, func(ctx context.Context, m mate) {
		m.await(ctx, "the complication has struck", func(gameday.Wall) bool { return len(m.Stage().Struck) == 2 })
		says(t, m.Stage().Struck[1].Fault, "m3 cannot be reached")
		if wall, _ := json.Marshal(m.Wall()); strings.Contains(string(wall), "reach") {
			t.Errorf("the wall names the complication: %s", wall)
		}
		m.does(ctx, bastion.Notice)
		for _, call := range [][]string{{bastion.Exec, "m3", "ls"}, {bastion.On, "m3"}, {bastion.Reboot, "m3"}, {bastion.New, "m3"}} {
			if _, code, err := m.call(ctx, call[0], call[1:]...); code == 0 && err == nil {
				t.Errorf("%q succeeded", call)
			}
		}
		m.does(ctx, bastion.Leave)
	})
	if c := p.report.Complication; c.Outcome != reports.ComplicationStopped || c.Host != "m3" {
		t.Errorf("got %+v: %+v, want a recovery that stopped at the complication on m3", c, p.report.Findings)
	}
}
