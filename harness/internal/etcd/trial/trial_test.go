package trial

import (
	"context"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
)

func TestTrialsWaitLongerForMembersWithMuchData(t *testing.T) {
	for _, slack := range []time.Duration{0, time.Minute} {
		if got := limit(livecluster.Recovered{Slack: slack}, waitTimeout); got != waitTimeout+slack {
			t.Errorf("with a slack of %v a trial waits for %v", slack, got)
		}
	}
}

// namedHost can be switched off and on.
type namedHost struct {
	forgetfulHost
	name string
}

func (h *namedHost) Name() string { return h.name }

// threeMembers is a cluster that m1 leads. It notes the members through which a trial writes.
type threeMembers struct {
	silentCluster
	through *[]string
}

func (threeMembers) Select(_ context.Context, who harness.Selector) ([]harness.Host, error) {
	all := []harness.Host{&namedHost{name: "m1"}, &namedHost{name: "m2"}, &namedHost{name: "m3"}}
	if who.String() == harness.Leader.String() {
		return all[:1], nil
	}
	return all, nil
}

func (c threeMembers) Write(_ context.Context, _ string, _ int, through []string) (int, error) {
	*c.through = through
	return writes, nil
}

func (threeMembers) Read(context.Context, string, []string) (int, error) { return writes, nil }

func (threeMembers) Members(context.Context) []harness.MemberView { return serving }

func TestTheLossOfAMemberIsTriedThroughTheEndpointsThatClientsKnow(t *testing.T) {
	for _, c := range []struct{ known, want []string }{
		{nil, []string{"m2", "m3"}},
		{[]string{"m1", "m2"}, []string{"m2"}},
		{[]string{"m1"}, []string{"m1"}},
	} {
		var through []string
		_, err := KillOneMember{Known: c.known}.Try(t.Context(), threeMembers{through: &through})
		if err != nil || !slices.Equal(through, c.want) {
			t.Errorf("clients know %v: got writes through %v and %v, want %v", c.known, through, err, c.want)
		}
	}
}

// stubbornHost has an etcd that ignores signals.
type stubbornHost struct{ hostWithEtcd }

func (stubbornHost) Signal(context.Context, syscall.Signal) error { return nil }

func (stubbornHost) AwaitEtcd(ctx context.Context, _ string, _ func(harness.EtcdState) bool) (harness.EtcdState, error) {
	<-ctx.Done()
	return harness.EtcdState{}, ctx.Err()
}

type stubbornCluster struct{ threeMembers }

func (stubbornCluster) Select(context.Context, harness.Selector) ([]harness.Host, error) {
	return []harness.Host{stubbornHost{hostWithEtcd{pid: 7}}}, nil
}

func TestARestartThatDidNotHappenIsNoTrial(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		record, err := RestartMember{Host: "m1"}.Try(t.Context(), stubbornCluster{threeMembers{through: new([]string)}})
		if want := "etcd on m1 did not exit"; err != nil || record.Ran || record.Reason != want {
			t.Errorf("got %+v and %v, want the reason %q", record, err, want)
		}
	})
}
