package drill_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// A recovery that completes and leaves the cluster broken is judged at a standstill, and not at a deadline.
func TestBrokenClusterIsJudgedAtAStandstill(t *testing.T) {
	needs.Declare(t, needs.Hosts, needs.Slow)
	t.Parallel()
	start := func(flags string, hosts ...string) harness.Step {
		return harness.Step{Name: "start etcd on " + strings.Join(hosts, ", "), On: harness.Hosts(hosts...), Do: harness.Script(
			"cat > /root/etcd.yaml <<'EOF'\n{{manifest name " + flags + "}}EOF\nmv /root/etcd.yaml " + harness.ManifestPath)}
	}
	for name, c := range map[string]struct {
		members int
		steps   stepList
		says    []string
		loss    harness.Verdict // of survives-one-member-loss
	}{
		"nothing runs": {1, stepList{onEveryone("look", "ls /")}, []string{"etcd on m1 is not running", "no member served requests after the recovery"}, harness.Inconclusive},
		"crash loop":   {1, stepList{start("`no-such-flag=1`", "m1")}, []string{"etcd on m1 keeps restarting", "no member served requests after the recovery"}, harness.Inconclusive},
		"no quorum":    {2, stepList{start("", "m1")}, []string{"etcd on m1 has no leader, etcd on m2 is not running"}, harness.Inconclusive},
		"a member forgotten": {3, stepList{start("", "m1", "m2")},
			[]string{"etcd on m2 serves, etcd on m3 is not running", "m3 did not serve requests after the recovery"}, harness.Violated},
		"split clusters": {2, stepList{start("`force-new-cluster=true`", "m1", "m2")}, []string{"etcd on m1 serves, etcd on m2 serves"}, harness.Inconclusive},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			s := stopped()
			s.Given.Members, s.Recover = c.members, c.steps
			s.Promises = []harness.Check{check.MembersAre{Who: harness.Everyone}, check.EveryMemberServes{}}
			if name != "split clusters" { // whose members serve, so that trials are run
				s.Promises = append(s.Promises, check.RestartKeepsMembers{}, check.SurvivesOneMemberLoss{})
			}
			report, err := r.run(t.Context(), t, s, drill.Options{})
			if err != nil {
				t.Fatal(err)
			}
			const early = "stopped waiting for all members to be healthy and in sync: nothing has changed for"
			timeline := read(t, r.latest(t), "timeline.jsonl")
			if r.evidence(t).Machine.Unfit != "" && (!strings.Contains(timeline, early) || report.Verdict == harness.Inconclusive) {
				t.Skip("a busy machine is waited for until the deadline")
			}
			if report.Verdict != harness.Violated {
				t.Errorf("got %s: %+v, want the verdict violated", report.Verdict, report.Findings)
			}
			says(t, timeline, append(c.says, early)...)
			for _, f := range report.Findings {
				if f.Check == (check.RestartKeepsMembers{}).Name() && f.Verdict != harness.Inconclusive ||
					f.Check == (check.SurvivesOneMemberLoss{}).Name() && f.Verdict != c.loss {
					t.Errorf("%s is %s: %s", f.Check, f.Verdict, f.Detail)
				}
			}
		})
	}
}

// An etcd that is silent for longer than a standstill takes is waited for. Here it waits for the lock of its database,
// which looks from outside as the loading of a large one does.
func TestSlowStartIsAwaited(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	lock := act(func(context.Context, harness.Host) (harness.Output, error) {
		found, err := filepath.Glob(filepath.Join(r.base, "*", "rack", "hosts", "m1", "root", harness.DataDir, "member", "snap", "db"))
		if err != nil || len(found) != 1 {
			return harness.Output{ExitCode: 1, Stderr: "the database was not found"}, err
		}
		db, err := os.Open(found[0])
		if err != nil {
			return harness.Output{}, err
		}
		time.AfterFunc(5*time.Second, func() { db.Close() })
		return harness.Output{}, syscall.Flock(int(db.Fd()), syscall.LOCK_EX)
	})
	s := stopped()
	s.Recover = stepList{{Name: "lock the database", On: harness.Everyone, Do: lock}, startAgain}
	s.Promises = append(s.Promises, check.ServiceRestored{}, check.EveryMemberServes{})
	r.held(t, s, drill.Options{})
}
