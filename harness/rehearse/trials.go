package rehearse

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/trial"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// minFaultTolerant is the size of the smallest cluster that keeps its quorum without one member.
const minFaultTolerant = 3

// chooseTrials returns the post-recovery tests of a rehearsal. The restarts come first, because only they wait until all
// members serve again.
func (r *rehearsal) chooseTrials() []harness.Trial {
	if len(r.members) < minFaultTolerant {
		r.note("the member loss test was skipped, because a cluster of %s cannot lose a member and keep its quorum", words.Count(len(r.members), "member"))
		return []harness.Trial{trial.RestartEveryHost{}}
	}
	return []harness.Trial{trial.RestartEveryHost{}, trial.KillOneMember{}}
}

// runTrials runs the post-recovery tests in order. It skips them on a broken cluster, because a failure would say nothing new.
func (r *rehearsal) runTrials(ctx context.Context) (err error) {
	broken := ""
	if r.seen.write.Verdict != harness.Held {
		broken = "the cluster was not confirmed to accept writes"
	}

	for _, t := range r.chooseTrials() {
		record := harness.TrialRecord{Spec: t.Spec(), Reason: broken}
		if broken == "" {
			if record, err = r.runTrial(ctx, t); err != nil {
				return fmt.Errorf("post-recovery test %s: %w", t.Spec(), err)
			}
		}
		if slices.ContainsFunc(record.Restarts, func(restart harness.Restart) bool { return restart.Differs != "" }) {
			broken = "the cluster did not recover from a restart"
		}
		r.seen.evidence.Trials = append(r.seen.evidence.Trials, record)
	}
	return nil
}

// runTrial runs one post-recovery test. For the loss of a member it also measures the time until the next acknowledged write.
func (r *rehearsal) runTrial(ctx context.Context, t harness.Trial) (record harness.TrialRecord, err error) {
	r.say(harness.TrialEvent, "", "post-recovery test: %s", t)
	recovered := livecluster.Recovered{Client: r.client, Hosts: r.hosts(), Evidence: r.seen.evidence, Slack: r.scaled(trialSlack)}
	if _, loss := t.(trial.KillOneMember); loss {
		recovered.Acked = func() {
			if r.report.Phases.MemberLoss == 0 {
				lost := slices.MaxFunc(r.members, func(a, b *member) int { return a.lastPowerOff.Compare(b.lastPowerOff) })
				r.report.Phases.MemberLoss = milliseconds(time.Since(lost.lastPowerOff))
			}
		}
	}

	begun := time.Since(r.start)
	err = wait.Within(ctx, time.Duration(len(r.members)+1)*r.scaled(hostsDeadline), func(ctx context.Context) error {
		record, err = t.Try(ctx, recovered)
		return err
	})
	record.Begun = begun
	record.Took = time.Since(r.start) - begun
	return record, err
}
