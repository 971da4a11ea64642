package drill

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/derived"
)

// settle waits until service is stable and redundancy is restored, or until the cluster stops making progress. In the latter
// case harness.Settled or harness.Redundant is not recorded, which the checks report.
func (d *drill) settle(ctx context.Context) error {
	unshortened := ctx
	ctx, cancel := d.settleContext(ctx)
	defer cancel()
	watch := d.watchStandstill(ctx, d.jobsEnded)
	defer watch.end()

	ended, _ := d.recorder.At(harness.ProcedureEnded)
	var redundantErr error
	var waiting crew.Crew
	// A procedure that refused has not replaced the missing members. If the procedure creates the cluster, awaitCreated has
	// already waited for redundancy.
	if d.recorder.Evidence().Procedure.Refused == "" && !d.scenario.AtBirth {
		waiting.Go(func() { redundantErr = d.awaitRedundancy(ctx, watch) })
	}
	var writersErr error
	// Wait for one extra acknowledgement, because the first write may have been sent before the procedure ended.
	waiting.Go(func() { writersErr = d.traffic.AwaitWriters(watch.service, check.RestoredAcks+1) })

	calmErr := d.traffic.AwaitCalm(watch.service, ended, calm)
	if calmErr != nil && d.recorder.Evidence().Procedure.Refused != "" && d.traffic.ServedSince(ended) {
		// The cluster serves, so wait as long as after a completed procedure.
		calmErr = d.traffic.AwaitCalm(unshortened, ended, calm)
	}
	if calmErr == nil {
		d.recorder.Mark(harness.Settled)
	}

	waiting.Wait()
	for _, err := range []error{calmErr, writersErr, redundantErr} {
		if err != nil {
			d.recorder.Say(harness.DrillEvent, "", "the cluster did not stabilize: %v", err)
		}
	}
	return nil
}

// settleContext shortens the wait after a failed procedure.
func (d *drill) settleContext(ctx context.Context) (context.Context, context.CancelFunc) {
	switch {
	case d.opts.Patience > 0:
		return context.WithTimeout(ctx, d.opts.Patience)
	case d.recorder.Evidence().Procedure.Completed:
		return context.WithCancel(ctx)
	case d.recorder.Evidence().Procedure.Refused != "":
		return context.WithTimeout(ctx, refusedTimeout+d.site.Pace().ElectionSlack()) // a procedure that refused has started no member
	}
	return context.WithTimeout(ctx, d.site.Limit(failedTimeout))
}

// collect stops the traffic and records the recovered cluster. Data that etcd does not return is omitted from the evidence, so
// the checks that need it cannot pass. A failure to write to this machine's disk is an error.
func (d *drill) collect(ctx context.Context) error {
	watcher, err := d.finishTraffic(ctx)
	if err != nil {
		return err
	}
	d.recorder.SetClients(watcher, d.traffic.Caches(), d.traffic.MemberWatches())
	d.traffic = nil
	d.site.SetClients(nil)
	d.recorder.Mark(harness.TrafficEnded)

	d.recorder.SayRoutine(harness.DrillEvent, "", "collecting evidence")
	d.recorder.Quiet()
	d.recoverer.Unmeasured()
	d.passTurn()

	living := d.living(ctx)
	d.recorder.SetStorageAfter(d.inspectStorage(ctx)) // first, because querying the members may be slow
	views := d.finalViews(ctx, living)
	ports := d.probeMembers(ctx, living, views)
	d.collectCertificates(ctx, living)
	d.recorder.SetRecovered(livecluster.Names(living), views, d.site.WithListedMembers(ctx, d.site.HostEvidence(ctx), views))
	if err := d.site.Provider.RecordComponents(ctx, living); err != nil {
		return err
	}
	d.recoverer.Collected()

	var auth []string
	if source, ok := firstServing(views, d.site.Hosts.Client().Targets(living...)); ok {
		auth = d.readAuth(ctx, source)

		var job crew.Crew
		var backup *harness.Backup
		var jobErr error
		tryJob := sync.OnceFunc(func() {
			if d.runsCheck(check.BackupJobWorks{}) || d.runsCheck(check.BackupJobRemains{}) {
				backup, jobErr = d.site.Provider.TryBackup(ctx, living, source.Host)
			}
		})
		if !d.site.Backups.ByUser() { // the user's job cannot run concurrently: it may compact, or stop a member
			job.Go(tryJob)
		}

		contents, err := d.readContents(ctx, source, living, views)
		d.recorder.SetContents(contents)
		d.confirmRedundancy()
		tryJob()
		job.Wait()
		d.recorder.SetTries(d.ports, ports, backup)
		if err := errors.Join(err, jobErr); err != nil {
			return err
		}
		if err := d.bootstrap.AskAgain(ctx, source); err != nil {
			return err
		}
	} else if d.stoppedAtComplication() {
		d.recorder.SetTries(d.ports, ports, nil)
		d.recorder.SayRoutine(harness.DrillEvent, "", "the recovery has stopped, and no member serves requests")
	} else {
		d.recorder.Say(harness.WarningEvent, "", "no member serves requests, so the cluster's keys cannot be read")
	}

	d.recorder.SetSettingsAfter(d.readSettings(ctx, living, views, auth))
	// A member that is missing because our own agent is lost is not a finding.
	if err := d.site.Hosts.Everywhere(ctx, checkAgent); err != nil {
		return err
	}
	d.recorder.Mark(harness.Collected)
	return ctx.Err()
}

// living returns the hosts of the recovered cluster. It excludes hosts that the recovery has abandoned, which after a manual
// recovery may still be powered on.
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

// inspectStorage inspects the hosts' disks and the backups, if a check needs them.
func (d *drill) inspectStorage(ctx context.Context) (found record.Storage) {
	if d.runsCheck(check.NothingChanged{}) || d.runsCheck(check.WALKept{}) {
		found.Disks = d.site.Disks.List(ctx)
	}
	if d.runsCheck(check.DataStillThere{}) {
		found.Copies = d.site.Disks.Copies(ctx)
	} else if d.plan.mayLack && !d.recorder.Marked(harness.ProcedureBegan) {
		found.Copies = d.site.Disks.MemberData(ctx) // checksAfter may add DataStillThere later, if a dependency was missing
	}
	if d.runsCheck(check.BackupsKept{}) || d.runsCheck(check.DataStillThere{}) {
		found.Backups = d.site.Backups.Evidence(ctx)
		if d.recorder.Marked(harness.ProcedureBegan) {
			d.site.Provider.InspectCopies(ctx, found.Backups)
		}
	}
	return found
}

// finalViews queries the status of the members on these hosts. If a member does not respond because etcd is down, its Error
// gives the reason.
func (d *drill) finalViews(ctx context.Context, hosts []harness.Host) []harness.MemberView {
	views := d.site.Hosts.Client().Views(ctx, hosts, d.stuck)
	for i, view := range views {
		if view.Error == "" || strings.Contains(view.Error, "user name is empty") { // then etcd runs, and wants a login
			continue
		}

		state, err := hosts[i].Etcd(ctx)
		if err != nil {
			continue // the host cannot explain the member's error
		}

		isCrashLooping := state.PID != 0 && state.Exits > 1 && !state.LastExit.Asked
		isUnresponsive := view.TimedOut || slices.Contains(d.stuck, view.Host)
		switch {
		case state.PID == 0 || isCrashLooping:
			views[i].Error = livecluster.Silence(state)
			d.recordDown(ctx, view.Host, state)
		case isUnresponsive && derived.ExitedInRecovery(new(d.recorder.Evidence()), view.Host):
			// etcd was started again, for example after a start that timed out.
			d.recordDown(ctx, view.Host, state)
		}
	}
	return views
}

func checkAgent(ctx context.Context, h harness.Host) error {
	if _, err := h.Etcd(ctx); errors.Is(err, harness.ErrAgentLost) {
		return err
	}
	return nil
}

// firstServing returns the first member that answered a linearizable read.
func firstServing(views []harness.MemberView, targets []observe.Target) (observe.Target, bool) {
	for i, v := range views {
		if v.Error == "" && v.Serves {
			return targets[i], true
		}
	}
	return observe.Target{}, false
}
