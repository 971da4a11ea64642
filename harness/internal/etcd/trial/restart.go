package trial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// RestartEveryHost powers each host off and on, one after another, and then all of them at once, as in a power failure.
// That shows mistakes in manifests and on disks which matter only at the next start.
type RestartEveryHost struct{}

func (RestartEveryHost) String() string {
	return "power each host off and on, then all of them at once"
}

// Spec is restart-every-host.
func (RestartEveryHost) Spec() harness.TrialSpec {
	return harness.TrialSpec{Name: "restart-every-host"}
}

// Hashed is a recovered cluster that returns each member's hash at a revision. Without it, it is not known whether the data is
// the same after a restart.
type Hashed interface {
	Hashes(ctx context.Context, revision int64) []harness.MemberHash
}

// startsAllowed is how often an etcd may end by itself before the post-recovery test gives up.
const startsAllowed = 3

// Try restarts the hosts one by one, with the leader's host last, and then all at once. It transfers leadership before it
// restarts the leader, so that only the final restart has to wait for an election. It stops at the first restart after which
// the members differ from before.
func (t RestartEveryHost) Try(ctx context.Context, r harness.Recovered) (harness.TrialRecord, error) {
	record := harness.TrialRecord{Spec: t.Spec()}
	all, err := r.Select(ctx, harness.Everyone)
	if err != nil {
		return record, err
	}
	if _, err := states(ctx, all); errors.Is(err, harness.ErrHostOff) {
		record.Reason = "not every host is powered on: " + err.Error()
		return record, nil
	}
	before := r.Members(ctx)
	revision := int64(0)
	leader := ""
	for _, v := range before {
		revision = max(revision, v.Revision)
		if v.Leader != 0 && v.Leader == v.MemberID {
			leader = v.Host
			at := slices.IndexFunc(all, func(h harness.Host) bool { return h.Name() == v.Host })
			all = append(slices.Delete(slices.Clone(all), at, at+1), all[at])
		}
	}
	hashed, _ := r.(Hashed)
	if hashed != nil {
		record.HashesBefore = hashed.Hashes(ctx, revision)
	}
	rounds := make([][]harness.Host, 0, len(all)+1)
	for _, h := range all {
		rounds = append(rounds, []harness.Host{h})
	}
	if len(all) > 1 {
		rounds = append(rounds, all)
	}
	record.Struck = namesBut(all)
	for _, hosts := range rounds {
		begun := time.Now()
		if len(all) > 1 && len(hosts) == 1 && hosts[0].Name() == leader && agree(before, len(all)) {
			_ = r.Lead(ctx, all[0].Name()) // if that fails, the others elect a leader
		}
		exits, err := exitsOf(ctx, all, hosts)
		if err != nil {
			return record, err
		}
		if err := powerCycle(ctx, hosts); err != nil {
			return record, err
		}
		startManually(ctx, r, &record, hosts...)
		differs, isPending, err := awaitReturn(ctx, r, all, before, exits)
		if err != nil {
			return record, err
		}
		record.Restarts = append(record.Restarts, harness.Restart{Hosts: namesBut(hosts), Took: time.Since(begun), Differs: differs})
		if isPending {
			record.PendingFor = time.Since(begun)
		}
		if differs != "" {
			record.Told = r.Look(ctx, all)
			record.Ran = true
			return record, ctx.Err()
		}
	}
	writeThrough(ctx, r, &record, namesBut(all))
	if hashed != nil {
		record.HashesAfter = hashed.Hashes(ctx, revision)
	}
	record.Ran = true
	return record, ctx.Err()
}

// powerCycle powers hosts off, and after that on again.
func powerCycle(ctx context.Context, hosts []harness.Host) error {
	if err := crew.Do(hosts, func(h harness.Host) error { return h.PowerOff(ctx) }); err != nil {
		return err
	}
	return powerOn(ctx, hosts)
}

// powerOn powers hosts on. It waits for system containers to boot, so that the boot does not count against etcd's time limit. The
// callers report an etcd that never starts.
func powerOn(ctx context.Context, hosts []harness.Host) error {
	if err := crew.Do(hosts, func(h harness.Host) error { return h.PowerOn(ctx) }); err != nil {
		return err
	}
	booting, cancel := context.WithTimeout(ctx, restartTimeout)
	defer cancel()
	for _, h := range hosts {
		if _, isReal := h.(realhost.Host); isReal {
			_, _ = h.AwaitEtcd(booting, "the host has booted", func(now harness.EtcdState) bool { return now.Starts+now.Exits > 0 || !now.Manifest })
		}
	}
	return ctx.Err()
}

// exitsOf counts how often each host's etcd has ended. On hosts that are about to be powered off the count starts again.
func exitsOf(ctx context.Context, all, off []harness.Host) (map[string]int, error) {
	list, err := states(ctx, all)
	exits := map[string]int{}
	for i, state := range list {
		exits[all[i].Name()] = state.Exits
	}
	for _, h := range off {
		delete(exits, h.Name())
	}
	return exits, err
}

// overtime extends the wait if every etcd is running and none has exited, because the members may only be slow on a busy
// machine.
const overtime = 3 * waitTimeout

// awaitReturn waits until every member answers, serves and lists the same members as before. It returns what differs, ""
// if nothing does. It gives up early if an etcd ended several times, or ended because the others had expelled it.
// isPending is true if the time ran out although nothing had failed.
func awaitReturn(
	ctx context.Context, r harness.Recovered, all []harness.Host, before []harness.MemberView, exits map[string]int,
) (differs string, isPending bool, err error) {
	due := time.Now().Add(limit(r, waitTimeout))
	ctx, cancel := context.WithDeadline(ctx, due.Add(overtime))
	defer cancel()
	crashed := ""
	var lastViews []harness.MemberView
	var lastStates []harness.EtcdState
	err = wait.UntilOr(ctx, watchPeriod, "the members are as before", func(ctx context.Context) (bool, string, error) {
		views := r.Look(ctx, all)
		if ctx.Err() == nil || differs == "" {
			lastViews = views
			differs = describeChanges(before, views)
		}
		if differs == "" {
			return true, "", nil
		}
		now, err := states(ctx, all)
		if err == nil {
			lastStates = now
		}
		for i, state := range now {
			times := state.Exits - exits[all[i].Name()]
			if times <= 0 || state.LastExit == nil {
				continue
			}
			crashed = fmt.Sprintf("etcd on %s %s", all[i].Name(), state.LastExit)
			if times >= startsAllowed || (state.LastExit.Code == 0 && !state.LastExit.Asked) {
				return true, "", nil
			}
		}
		down := slices.ContainsFunc(now, func(state harness.EtcdState) bool { return state.PID == 0 })
		return (down || crashed != "") && !time.Now().Before(due), differs, err
	})
	if ctx.Err() != nil {
		err = nil // a timeout is a test result, not an error
	}
	if differs == "" {
		return "", false, err
	}
	isPending = crashed == "" && allMeantToRun(lastStates) && !membershipChanged(before, lastViews)
	return cmp.Or(crashed, differs), isPending, err
}

// membershipChanged reports whether a member that responded both times lists other members than before.
func membershipChanged(before, now []harness.MemberView) bool {
	for _, was := range before {
		for _, is := range now {
			if is.Host == was.Host && was.Error == "" && is.Error == "" && is.Membership() != was.Membership() {
				return true
			}
		}
	}
	return false
}

// describeChanges says how the members' views differ from those before, or that a member does not answer.
func describeChanges(before, now []harness.MemberView) string {
	var wrong []string
	for _, was := range before {
		at := slices.IndexFunc(now, func(is harness.MemberView) bool { return is.Host == was.Host })
		switch {
		case was.Error != "":
		case at < 0 || now[at].Error != "":
			wrong = append(wrong, "etcd on "+was.Host+" does not respond")
		case now[at].Membership() != was.Membership():
			wrong = append(wrong, fmt.Sprintf("%s lists %s, but previously listed %s", was.Host, now[at].Membership(), was.Membership()))
		case was.Serves && !now[at].Serves:
			wrong = append(wrong, "etcd on "+was.Host+" does not serve requests")
		}
	}
	return strings.Join(wrong, "; ")
}
