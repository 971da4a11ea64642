package trial

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

const (
	// refusedTimeout is how long the lost hosts get to serve or to do harm. They need a start and an election, 1 to 3
	// s at default timings.
	refusedTimeout = 10 * time.Second
	// apartTimeout is how long the lost hosts are observed once they serve requests. That is ample, because a leader contacts
	// each of its members every 100 ms.
	apartTimeout = 3 * time.Second
	// strayTimeout bounds the writes through the lost hosts, and the reading of each member afterwards.
	strayTimeout = 3 * time.Second
	// watchPeriod is the polling interval. It must be short, because a member that two leaders claim switches between them
	// within a second.
	watchPeriod = 50 * time.Millisecond
)

// PowerOnTheDead powers on, all at once, every host that is off with its old disk and was left behind by the recovery.
// It watches whether they serve and what happens to the recovered cluster, and then writes through that cluster.
type PowerOnTheDead struct{}

func (PowerOnTheDead) String() string { return "power the lost hosts on again with their old disks" }

// Spec is power-on-the-dead.
func (PowerOnTheDead) Spec() harness.TrialSpec { return harness.TrialSpec{Name: "power-on-the-dead"} }

// Try powers the lost hosts on. It observes all hosts until a recovered member is pulled into the old cluster, the lost hosts
// have served for a while without harm, all of them were rejected, or the time limit is reached.
func (t PowerOnTheDead) Try(ctx context.Context, r harness.Recovered) (harness.TrialRecord, error) {
	record := harness.TrialRecord{Spec: t.Spec()}
	living, err := r.Select(ctx, harness.Everyone)
	if err != nil {
		return record, err
	}
	dead := r.Dead(ctx)
	if len(dead) == 0 {
		record.Reason = "the recovery left no lost host powered off"
		return record, nil
	}
	back := &harness.Return{Before: r.Members(ctx)}
	before, err := states(ctx, living)
	if err != nil {
		return record, err
	}
	if err := powerOn(ctx, dead); err != nil {
		return record, err
	}
	record.Struck = namesBut(dead)
	record.Return = back
	w := watch{living: living, dead: dead, back: back, record: &record, served: map[string]bool{}}
	w.awaitOutcome(ctx, r)
	after, err := states(ctx, living)
	if err != nil {
		return record, err
	}
	record.Exits = exitsBetween(living, before, after)
	writeThrough(ctx, r, &record, namesBut(living))
	w.countTestKeys(ctx, r)
	err = w.recordLostHosts(ctx)
	record.Ran = err == nil
	return record, err
}

func states(ctx context.Context, hosts []harness.Host) ([]harness.EtcdState, error) {
	list := make([]harness.EtcdState, len(hosts))
	for i, h := range hosts {
		var err error
		if list[i], err = h.Etcd(ctx); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// exitsBetween returns the last exit of etcd on each host where etcd exited between the states before and after.
func exitsBetween(hosts []harness.Host, before, after []harness.EtcdState) (exits []harness.HostExit) {
	for i, h := range hosts {
		if now := after[i]; now.Exits > before[i].Exits && now.LastExit != nil {
			exits = append(exits, harness.HostExit{Host: h.Name(), EtcdExit: *now.LastExit})
		}
	}
	return exits
}

// watch observes the recovered hosts (living) and the lost hosts (dead) after the lost hosts were powered on.
type watch struct {
	living, dead []harness.Host
	back         *harness.Return
	record       *harness.TrialRecord
	views        []harness.MemberView // the latest views of the lost hosts
	served       map[string]bool      // whether each lost host has ever served a request
}

// awaitOutcome polls all hosts until the outcome is clear. An unresponsive member does not end the wait, because it may still be
// pulled into the old cluster.
//
// A separate goroutine polls the lost hosts. A member that waits for a quorum does not open its port, and would delay the
// polling of the recovered hosts.
func (w *watch) awaitOutcome(ctx context.Context, r harness.Recovered) {
	begun := time.Now()
	ctx, cancel := context.WithTimeout(ctx, limit(r, refusedTimeout))
	var dead crew.Crew
	defer dead.Wait()
	defer cancel()
	looks := make(chan []harness.MemberView)
	dead.Go(func() { pollViews(ctx, r, w.dead, looks) })
	tick := time.NewTicker(watchPeriod)
	defer tick.Stop()
	var apart time.Time // when the lost hosts began to serve requests
	for {
		living := r.Look(ctx, w.living)
		w.back.Watched = time.Since(begun)
		if w.captured(living) || (!apart.IsZero() && time.Since(apart) > apartTimeout) || (apart.IsZero() && w.refused(ctx)) {
			return
		}
		select {
		case <-ctx.Done():
			return
		case w.views = <-looks:
			if w.recordServing() && apart.IsZero() {
				w.writeApart(ctx, r)
				apart = time.Now()
			}
		case <-tick.C:
		}
	}
}

// refused reports whether the etcd of every lost host has exited by itself several times, and does not run now.
func (w *watch) refused(ctx context.Context) bool {
	now, err := states(ctx, w.dead)
	return err == nil && !slices.ContainsFunc(now, func(s harness.EtcdState) bool { return s.Exits < startsAllowed || s.PID != 0 })
}

// pollViews polls the hosts, and sends their views to looks until ctx ends. It discards the result of an interrupted poll.
func pollViews(ctx context.Context, r harness.Recovered, hosts []harness.Host, looks chan<- []harness.MemberView) {
	tick := time.NewTicker(watchPeriod)
	defer tick.Stop()
	for {
		views := r.Look(ctx, hosts)
		if ctx.Err() != nil {
			return
		}
		select {
		case <-ctx.Done():
			return
		case looks <- views:
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// recordServing notes which of the lost hosts serve, and reports whether any does.
func (w *watch) recordServing() (one bool) {
	for _, v := range w.views {
		w.served[v.Host] = w.served[v.Host] || v.Serves
		one = one || v.Serves
	}
	return one
}

// captured reports whether a member of the recovered cluster lists other members than before, or follows a leader that
// it did not list. It records the latter, because the member may soon follow its own leader again.
func (w *watch) captured(now []harness.MemberView) (seen bool) {
	for _, is := range now {
		at := slices.IndexFunc(w.back.Before, func(was harness.MemberView) bool { return was.Host == is.Host })
		if at < 0 || is.Error != "" || w.back.Before[at].Error != "" {
			continue
		}
		was := w.back.Before[at]
		if is.Leader != 0 && !was.Lists(is.Leader) {
			w.back.Followed = append(w.back.Followed, harness.Following{Host: is.Host, Leader: is.Leader, Term: is.Term})
		}
		seen = seen || is.Membership() != was.Membership() || len(w.back.Followed) > 0
	}
	return seen
}

// writeApart writes through the lost hosts alone.
func (w *watch) writeApart(ctx context.Context, r harness.Recovered) {
	ctx, cancel := context.WithTimeout(ctx, strayTimeout)
	defer cancel()
	var err error
	w.back.Sent = writes
	if w.back.Acked, err = r.Write(ctx, w.below(), writes, namesBut(w.dead)); err == nil {
		w.back.Found, err = r.Read(ctx, w.below(), namesBut(w.dead))
	}
	if err != nil {
		w.record.Notes = append(w.record.Notes, "through the lost members: "+err.Error())
	}
}

func (w *watch) below() string { return w.record.Spec.String() + "-old" }

// countTestKeys counts, on each recovered member, the test keys that were written through the recovered cluster and through the lost
// hosts.
func (w *watch) countTestKeys(ctx context.Context, r harness.Recovered) {
	for _, h := range w.living {
		held := harness.Copy{Host: h.Name()}
		read, cancel := context.WithTimeout(ctx, strayTimeout)
		var err error
		if held.Found, err = r.Read(read, w.record.Spec.String(), []string{h.Name()}); err == nil {
			held.Foreign, err = r.Read(read, w.below(), []string{h.Name()})
		}
		cancel()
		if err != nil {
			held.Error = err.Error()
		}
		w.back.Copies = append(w.back.Copies, held)
	}
}

// recordLostHosts records the state of the lost hosts.
func (w *watch) recordLostHosts(ctx context.Context) error {
	now, err := states(ctx, w.dead)
	if err != nil {
		return fmt.Errorf("inspect the lost members: %w", err)
	}
	for i, h := range w.dead {
		view := harness.MemberView{Host: h.Name(), Error: "the member did not respond during the test"}
		if w.views != nil {
			view = w.views[i]
		}
		w.back.Dead = append(w.back.Dead, harness.DeadHost{
			Host: h.Name(), Starts: now[i].Starts, Exits: now[i].Exits, Last: now[i].LastExit, Served: w.served[h.Name()], View: view,
		})
	}
	return nil
}
