package trial

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// For returns the post-recovery test that spec names. among lists all tests that will run on the same cluster.
func For(spec harness.TrialSpec, among []harness.TrialSpec) (harness.Trial, error) {
	switch spec.Name {
	case KillOneMember{}.Spec().Name:
		var spare []string
		for _, other := range among {
			if other.Host != "" {
				spare = append(spare, other.Host)
			}
		}
		return KillOneMember{Spare: spare}, nil
	case RestartMember{}.Spec().Name:
		return RestartMember{Host: spec.Host}, nil
	case RestartEveryHost{}.Spec().Name:
		return RestartEveryHost{}, nil
	case PowerOnTheDead{}.Spec().Name:
		return PowerOnTheDead{}, nil
	}
	return nil, fmt.Errorf("unknown post-recovery test %q (must be kill-one-member, restart-every-host, restart-member or power-on-the-dead)", spec.Name)
}

const (
	// writes is how many writes must be acknowledged after a post-recovery test.
	writes = 20
	// waitTimeout bounds how long they may take: several elections at default timings of 1 s.
	waitTimeout = 15 * time.Second
	// restartTimeout bounds the restart of an etcd. Its graceful stop waits up to 8 s for clients with streams.
	restartTimeout = 30 * time.Second
)

// limit returns the usual time limit, plus any extra time that the members of r need.
func limit(r harness.Recovered, usual time.Duration) time.Duration {
	return usual + r.ExtraTime()
}

// KillOneMember powers off the leader's host, and writes through the other members. Losing the leader is the strictest test,
// because the others have no quorum if one of them is not really participating. If the leader's host is in Spare, leadership is
// transferred first, because powering a host on again restarts its etcd.
type KillOneMember struct {
	Spare []string // hosts whose etcd other post-recovery tests restart
	// Known lists the hosts whose endpoints the clients have, or is empty if they have all. Writes go only through these hosts,
	// and one of them is powered off.
	Known []string
}

func (KillOneMember) String() string {
	return "power off the leader's host, and write through the other members"
}

// Spec is kill-one-member.
func (KillOneMember) Spec() harness.TrialSpec { return harness.TrialSpec{Name: "kill-one-member"} }

// Try powers the leader off, writes, and powers it on again.
func (t KillOneMember) Try(ctx context.Context, r harness.Recovered) (harness.TrialRecord, error) {
	record := harness.TrialRecord{Spec: t.Spec()}
	all, err := r.Select(ctx, harness.Everyone)
	if err != nil {
		return record, err
	}
	if len(all) < 2 {
		record.Reason = "there is only one host"
		return record, nil
	}
	victims, err := awaitLeader(ctx, r)
	if err != nil {
		record.Reason = "the leader could not be determined: " + err.Error()
		return record, nil
	}
	victim := victims[0]
	if slices.Contains(t.Spare, victim.Name()) || !t.knows(victim) {
		if victim, err = t.transferLeadership(ctx, r, all, victim, &record); err != nil {
			return record, err
		}
	}
	if err := victim.PowerOff(ctx); err != nil {
		return record, err
	}
	record.Struck = []string{victim.Name()}
	through := namesBut(all, victim.Name())
	if len(t.Known) > 0 && len(t.Known) < len(all) {
		through = slices.DeleteFunc(slices.Clone(t.Known), func(name string) bool { return name == victim.Name() && len(t.Known) > 1 })
		record.Through = through
	}
	writeThrough(ctx, r, &record, through)
	record.Ran = true // whether or not the victim comes back
	if err := victim.PowerOn(ctx); err != nil {
		return record, err
	}
	startManually(ctx, r, &record, victim)
	return record, nil
}

// leaderTimeout allows for an election, or for a member that answers late once.
const leaderTimeout = 5 * time.Second

func awaitLeader(ctx context.Context, r harness.Recovered) (leader []harness.Host, err error) {
	retries, cancel := context.WithTimeout(ctx, limit(r, leaderTimeout))
	defer cancel()
	for {
		if leader, err = r.Select(ctx, harness.Leader); err == nil || wait.For(retries, wait.Often) != nil {
			return leader, err
		}
	}
}

func (t KillOneMember) knows(h harness.Host) bool {
	return len(t.Known) == 0 || slices.Contains(t.Known, h.Name())
}

// transferLeadership transfers leadership to a host that may be powered off, and returns that host. If no transfer succeeds, it returns
// the current leader's host.
func (t KillOneMember) transferLeadership(
	ctx context.Context, r harness.Recovered, all []harness.Host, leader harness.Host, record *harness.TrialRecord,
) (harness.Host, error) {
	for _, h := range all {
		if slices.Contains(t.Spare, h.Name()) || !t.knows(h) {
			continue
		}
		if err := r.Lead(ctx, h.Name()); err != nil {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			record.Notes = append(record.Notes, fmt.Sprintf("leadership could not be transferred from %s to %s: %v", leader.Name(), h.Name(), err))
			continue
		}
		return h, nil
	}
	return leader, nil
}

// RestartMember restarts etcd on one host with its present manifest, as any reboot would, and asks all hosts for the
// members afterwards.
type RestartMember struct{ Host string }

func (t RestartMember) String() string {
	return fmt.Sprintf("restart etcd on %s with its current settings", t.Host)
}

// Spec is restart-member(HOST).
func (t RestartMember) Spec() harness.TrialSpec {
	return harness.TrialSpec{Name: "restart-member", Host: t.Host}
}

// Try ends etcd with SIGTERM and waits until its supervisor has started it again. Then it waits until the members
// agree, one was expelled, or the time is over.
func (t RestartMember) Try(ctx context.Context, r harness.Recovered) (harness.TrialRecord, error) {
	record := harness.TrialRecord{Spec: t.Spec()}
	all, err := r.Select(ctx, harness.Everyone)
	if err != nil {
		return record, err
	}
	before, err := states(ctx, all)
	if err != nil {
		return record, err
	}
	at := slices.IndexFunc(all, func(h harness.Host) bool { return h.Name() == t.Host })
	if at < 0 {
		record.Reason = "there is no host " + t.Host + " any more"
		return record, nil
	}
	if before[at].PID == 0 {
		record.Reason = "etcd is not running on " + t.Host
		return record, nil
	}
	restarted := all[at]
	expectedExits := before[at].Exits + 1
	if err := supervisor.Restart(ctx, restarted); err != nil {
		return record, err
	}
	record.Struck = []string{t.Host}
	again, cancel := context.WithTimeout(ctx, limit(r, restartTimeout))
	defer cancel()
	if _, err := restarted.AwaitEtcd(again, "etcd was restarted", func(now harness.EtcdState) bool {
		return now.Exits >= expectedExits && now.PID != 0
	}); err != nil {
		if again.Err() == nil || ctx.Err() != nil {
			return record, err
		}
		if now, stateErr := restarted.Etcd(ctx); stateErr == nil && now.PID == before[at].PID {
			record.Reason = "etcd on " + t.Host + " did not exit"
			return record, nil
		}
		// An etcd that does not come back is a test result, not an error.
		record.Notes = append(record.Notes, err.Error())
	}
	if record.Exits, err = awaitAgreement(ctx, r, slices.Delete(slices.Clone(all), at, at+1), slices.Delete(before, at, at+1)); err != nil {
		return record, err
	}
	writeThrough(ctx, r, &record, namesBut(all))
	if now, err := restarted.Etcd(ctx); err != nil || now.Exits > expectedExits {
		record.PendingFor = 0 // it may have crashed before the writes
	}
	record.Ran = true
	return record, nil
}

// awaitAgreement waits until all members list the same number of members, or etcd ended on one of the other hosts because
// it was expelled.
func awaitAgreement(ctx context.Context, r harness.Recovered, others []harness.Host, before []harness.EtcdState) (expelled []harness.HostExit, err error) {
	ctx, cancel := context.WithTimeout(ctx, limit(r, waitTimeout))
	defer cancel()
	err = wait.UntilOr(ctx, 4*wait.Often, "the members agree", func(ctx context.Context) (bool, string, error) {
		now, err := states(ctx, others)
		if err != nil {
			return false, "", err
		}
		expelled = exitsBetween(others, before, now)
		return len(expelled) > 0 || agree(r.Members(ctx), len(others)+1), "", nil
	})
	if ctx.Err() != nil {
		err = nil // a timeout is a test result, not an error
	}
	return expelled, err
}

func agree(views []harness.MemberView, members int) bool {
	for _, v := range views {
		if v.Error != "" || !v.Serves || len(v.Members) != members {
			return false
		}
	}
	return len(views) == members
}

func writeThrough(ctx context.Context, r harness.Recovered, record *harness.TrialRecord, hosts []string) {
	before := statesOfRunning(ctx, r)
	write, cancel := context.WithTimeout(ctx, limit(r, waitTimeout))
	defer cancel()
	below := record.Spec.String()
	acked, err := r.Write(write, below, writes, hosts)
	record.Sent = writes
	record.Acked = acked
	if err == nil {
		record.Found, err = r.Read(write, below, hosts)
		record.Read = err == nil
	}
	if err != nil {
		record.Notes = append(record.Notes, err.Error())
	}
	record.Told = r.Members(ctx)

	isSilent := func(v harness.MemberView) bool { return !v.Serves && slices.Contains(hosts, v.Host) }
	if (acked < writes || slices.ContainsFunc(record.Told, isSilent)) && noneHasFailed(before, statesOfRunning(ctx, r)) {
		record.PendingFor = limit(r, waitTimeout)
	}
}

func namesBut(hosts []harness.Host, but ...string) []string {
	var names []string
	for _, h := range hosts {
		if len(but) == 0 || h.Name() != but[0] {
			names = append(names, h.Name())
		}
	}
	return names
}
