package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/ledger"
	"github.com/etcd-firedrill/firedrill/harness/observe"
)

// settle waits until service is calm and redundancy is back, or until the cluster stops making progress. If they do not
// come, the marks are missing and the checks say so.
func (d *drill) settle(ctx context.Context) error {
	whole := ctx
	ctx, cancel := d.settleContext(ctx)
	defer cancel()
	watch := d.watchStandstill(ctx, d.jobsEnded)
	defer watch.end()
	ended, _ := d.recorder.Evidence.At(harness.ProcedureEnded)
	var redundantErr error
	var waiting crew.Crew
	// After a refusal nothing was done about the members that are missing, and a
	// cluster that the procedure creates was waited for before clients came.
	if d.recorder.Evidence.Procedure.Refused == "" && !d.scenario.AtBirth {
		waiting.Go(func() { redundantErr = d.awaitRedundancy(ctx, watch) })
	}
	var writersErr error
	// One more, because the first may have been sent before the procedure ended.
	waiting.Go(func() { writersErr = d.traffic.AwaitWriters(watch.service, check.RestoredAcks+1) })
	calmErr := d.traffic.AwaitCalm(watch.service, ended, calm)
	if calmErr != nil && d.recorder.Evidence.Procedure.Refused != "" && d.traffic.ServedSince(ended) {
		// Service is there, and calm is waited for as it is after a procedure that completed.
		calmErr = d.traffic.AwaitCalm(whole, ended, calm)
	}
	if calmErr == nil {
		d.recorder.Mark(harness.Settled)
	}
	waiting.Wait()
	for _, err := range []error{calmErr, writersErr, redundantErr} {
		if err != nil {
			d.recorder.Say(harness.DrillEvent, "", "not settled: %v", err)
		}
	}
	return nil
}

// settleContext shortens the wait after a failed procedure.
func (d *drill) settleContext(ctx context.Context) (context.Context, context.CancelFunc) {
	switch {
	case d.opts.Patience > 0:
		return context.WithTimeout(ctx, d.opts.Patience)
	case len(d.plan.steps) == 0 || d.recorder.Evidence.Procedure.Completed:
		return context.WithCancel(ctx)
	case d.recorder.Evidence.Procedure.Refused != "":
		return context.WithTimeout(ctx, refusedPatience)
	}
	return context.WithTimeout(ctx, failedPatience)
}

// collect stops the traffic and looks at what came back. What etcd does not let
// be looked at is left out of the evidence, and no check passes on it; what our
// own disk does not let be kept is an error.
func (d *drill) collect(ctx context.Context) error {
	watcher, err := d.finishTraffic(ctx)
	if err != nil {
		return err
	}
	d.recorder.Evidence.Caches, d.recorder.Evidence.MemberWatches = d.traffic.Caches(), d.traffic.MemberWatches()
	d.traffic = nil
	d.site.SetClients(nil)
	d.recorder.Mark(harness.TrafficEnded)
	d.recorder.Say(harness.DrillEvent, "", "collecting evidence")
	d.recorder.Quiet()
	d.recoverer.Unmeasured()
	d.recorder.Evidence.Watcher = watcher
	d.recorder.Evidence.Survivors = nonNil(d.recorder.Evidence.Survivors)
	d.recorder.Evidence.Backups = d.site.Backups.List()
	if d.judges(check.BackupsKept{}) || d.judges(check.DataStillThere{}) {
		d.recorder.Evidence.KeptAfter = append(d.recorder.Evidence.KeptAfter, d.site.Backups.Evidence(ctx)...)
	}
	living := d.living(ctx)
	d.recorder.Evidence.Hosts = site.Names(living)
	targets := d.site.Hosts.TargetsOf(living)
	if d.judges(check.NothingChanged{}) {
		d.recorder.Evidence.DisksAfter = d.site.Hosts.Disks(ctx) // before the members are asked, who may take long to answer
	}
	d.recorder.Evidence.CopiesAfter = d.copies(ctx)
	d.recorder.Evidence.After = d.site.Hosts.Views(ctx, living, d.stuck)
	d.explainSilence(ctx)
	d.recoverer.Collected()
	d.recorder.Evidence.Site = d.site.Hosts.Evidence(ctx)
	if source, ok := serving(d.recorder.Evidence.After, targets); ok {
		if err := d.dump(ctx, source, living); err != nil {
			return err
		}
		if err := d.bootstrap.AskAgain(ctx, source); err != nil {
			return err
		}
	} else {
		d.recorder.Say(harness.WarningEvent, "", "no member serves, so what the cluster holds cannot be read")
	}
	// A member that is not there because our own agent is gone is not a finding.
	if err := d.site.Hosts.Everywhere(ctx, agentThere); err != nil {
		return err
	}
	d.recorder.Mark(harness.Collected)
	return ctx.Err()
}

// living returns the hosts of the recovered cluster. A manual recovery may leave other hosts on.
func (d *drill) living(ctx context.Context) []harness.Host {
	hosts := d.site.Hosts
	return slices.DeleteFunc(hosts.Present(), func(h harness.Host) bool { return hosts.LeftBehind(ctx, h, d.plan.kind.manual) })
}

// finishTraffic stops the clients, and waits for their last answers unless no member can give one.
func (d *drill) finishTraffic(ctx context.Context) (harness.WatcherRecord, error) {
	if d.allStuck(ctx) {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, harness.GapThreshold)
		defer cancel()
	}
	return d.traffic.Stop(ctx)
}

// explainSilence says of a member that did not answer whether its etcd runs at all, and why not.
func (d *drill) explainSilence(ctx context.Context) {
	for i, view := range d.recorder.Evidence.After {
		if view.Error == "" {
			continue
		}
		if state, err := d.site.Hosts.Named(view.Host).Etcd(ctx); err == nil && (state.PID == 0 || state.Exits > 1) {
			d.recorder.Evidence.After[i].Error = site.Silence(state)
		}
	}
}

func agentThere(ctx context.Context, h harness.Host) error {
	if _, err := h.Etcd(ctx); errors.Is(err, harness.ErrAgentLost) {
		return err
	}
	return nil
}

func nonNil[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// serving chooses the member to read from: the first that answered a
// linearizable read.
func serving(views []harness.MemberView, targets []observe.Target) (observe.Target, bool) {
	for i, v := range views {
		if v.Error == "" && v.Serves {
			return targets[i], true
		}
	}
	return observe.Target{}, false
}

// dumpFile is the dump's file, which remembers what kept it from being written: the
// error of a read may be the member's, this one is ours.
type dumpFile struct {
	out    *ledger.DumpWriter
	err    error
	newest int64 // the greatest mod_revision
}

func (k *dumpFile) Add(s harness.KeyState) error {
	k.newest = max(k.newest, s.ModRevision)
	k.err = k.out.Add(s)
	return k.err
}

// dump reads every key through one member, and every member's hash at that
// same revision. What could not be read is a warning and not in the evidence.
func (d *drill) dump(ctx context.Context, source observe.Target, hosts []harness.Host) error {
	out, err := ledger.CreateDump(d.recorder.Dir)
	if err != nil {
		return err
	}
	file := &dumpFile{out: out}
	targets, silent := d.hashable(ctx, source, hosts)
	found, err := observe.Verify(ctx, source, targets, d.recorder.Evidence.TrafficPrefix, file)
	d.recorder.Evidence.Hashes = found.Hashes
	for _, hash := range silent {
		hash.Revision = found.Revision
		d.recorder.Evidence.Hashes = append(d.recorder.Evidence.Hashes, hash)
	}
	if file.err != nil {
		return errors.Join(err, out.Abort())
	}
	if err != nil {
		d.recorder.Say(harness.WarningEvent, source.Host, "what the cluster holds could not be read: %v", err)
		return out.Abort()
	}
	if err := out.Close(); err != nil {
		return err
	}
	d.recorder.Evidence.DatasetAfter = d.bootstrap.Kept(found.Dataset)
	if err := d.replay(ctx, source, file.newest); err != nil {
		return err
	}
	ids := make([]int64, 0, len(d.recorder.Evidence.LeasesBefore))
	for _, l := range d.recorder.Evidence.LeasesBefore {
		ids = append(ids, l.ID)
	}
	if d.recorder.Evidence.LeasesAfter, err = observe.Leases(ctx, source, ids, d.recorder.Evidence.TrafficPrefix, d.recorder.Now); err != nil {
		d.recorder.Say(harness.WarningEvent, source.Host, "what became of the leases could not be read: %v", err)
	}
	return nil
}

// hashable returns the members that are asked for their hash. The others are down, or are stuck without a leader
// before the source's revision: their records say so.
func (d *drill) hashable(ctx context.Context, source observe.Target, hosts []harness.Host) (targets []observe.Target, others []harness.MemberHash) {
	revision := d.recorder.Evidence.After[slices.Index(site.Names(hosts), source.Host)].Revision
	for i, t := range d.site.Hosts.TargetsOf(hosts) {
		switch view := d.recorder.Evidence.After[i]; {
		case view.Error != "" && d.site.Hosts.Down(ctx, hosts[i]) != "":
			others = append(others, harness.MemberHash{Host: t.Host, Error: view.Error})
		case view.Error == "" && view.Leader == 0 && view.Revision < revision && slices.Contains(d.stuck, t.Host):
			behind := fmt.Sprintf("etcd on %s has no leader, and stays at revision %d", t.Host, view.Revision)
			others = append(others, harness.MemberHash{Host: t.Host, Reached: view.Revision, Error: behind})
		default:
			targets = append(targets, t)
		}
	}
	return targets, others
}

// replay asks for every change of the traffic's keys. What could not be read is a warning and not in the evidence.
func (d *drill) replay(ctx context.Context, source observe.Target, newest int64) error {
	var ours error // of the ledger
	rec, err := observe.Replay(ctx, source, d.recorder.Evidence.TrafficPrefix, max(1, d.recorder.Evidence.Watcher.From), newest, func(e harness.WatchEvent) error {
		ours = d.ledger.Replayed(e)
		return ours
	})
	if ours != nil {
		return ours
	}
	if err != nil {
		d.recorder.Say(harness.WarningEvent, source.Host, "the cluster's own history could not be read: %v", err)
		return nil
	}
	d.recorder.Evidence.Replay = &rec
	return nil
}
