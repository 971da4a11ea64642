package drill

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// failTimeout is how long the first installation is watched for failed starts. Each takes about a second, and longer on a
// busy machine.
const failTimeout = 20 * time.Second

// install starts etcd for the first time, after the fault was injected, and waits until it has failed to start on the affected
// hosts. A successful start there is not an error, but fails a precondition.
func (d *drill) install(ctx context.Context) error {
	if err := d.bootstrap.Start(ctx); err != nil {
		return err
	}

	watch, cancel := context.WithTimeout(ctx, failTimeout)
	defer cancel()
	for _, h := range d.struckHosts() {
		_, err := h.AwaitEtcd(watch, "etcd failed to start", func(now harness.EtcdState) bool { return now.Exits >= check.FailedStarts })
		switch {
		case err == nil:
			d.recorder.Say(harness.DrillEvent, h.Name(), "etcd does not start: it exited %d times", check.FailedStarts)
		case errors.Is(err, harness.ErrAgentLost) || ctx.Err() != nil:
			return err
		case !errors.Is(err, harness.ErrHostOff):
			d.recorder.Say(harness.WarningEvent, h.Name(), "could not confirm that etcd fails to start: %v", err)
		}
	}

	views := d.lookAtInstallation(ctx)
	d.recorder.SetSettingsBefore(d.readSettings(ctx, d.site.Hosts.Present(), views, []string{})) // a new cluster has no users
	return ctx.Err()
}

// lookTimeout is how long the members that start may take to serve, which is a little more than an election. Without a
// quorum they never serve.
const lookTimeout = 5 * time.Second

// lookAtInstallation waits briefly for the unaffected members to serve requests, which they do if they form a quorum. It logs
// and returns the status of all members.
func (d *drill) lookAtInstallation(ctx context.Context) (last []harness.MemberView) {
	var found []string
	struck := livecluster.Names(d.struckHosts())
	ctx, cancel := context.WithTimeout(ctx, lookTimeout+d.site.Pace().ElectionSlack()) // new members skip the initial corruption check
	defer cancel()

	_ = wait.Until(ctx, wait.Often, "the other members serve requests", func(ctx context.Context) (bool, string) {
		views := d.site.Hosts.Client().Look(ctx, d.site.Hosts.Present())
		if ctx.Err() != nil && found != nil {
			return false, "" // keep the previous views, because these requests were interrupted
		}

		all := true
		found = nil
		last = views
		for _, v := range views {
			how := " serves"
			switch {
			case v.Error != "":
				how = " does not respond"
			case !v.Serves:
				how = " does not serve"
			}
			found = append(found, v.Host+how)
			all = all && (v.Serves || slices.Contains(struck, v.Host))
		}
		return all, ""
	})
	d.recorder.SayRoutine(harness.DrillEvent, "", "installed: %s", strings.Join(found, ", "))
	return last
}

// struckHosts returns the hosts that were affected by a fault and still exist.
func (d *drill) struckHosts() []harness.Host {
	return slices.DeleteFunc(d.site.Hosts.Present(), func(h harness.Host) bool { return !d.wasStruck(h.Name()) })
}

func (d *drill) wasStruck(host string) bool {
	return slices.ContainsFunc(d.recorder.Evidence().Faults, func(f harness.FaultRecord) bool { return slices.Contains(f.Hosts, host) })
}

// awaitCreated waits for the cluster that the procedure creates. A missing cluster is not an error: clients start anyway,
// and the checks report their failures.
func (d *drill) awaitCreated(ctx context.Context) error {
	wait, cancel := d.settleContext(ctx)
	defer cancel()
	watch := d.watchStandstill(wait, d.noJobs)
	defer watch.end()
	if err := d.awaitRedundancy(wait, watch); err != nil {
		d.recorder.Say(harness.DrillEvent, "", "the new cluster is incomplete: %v", err)
		return nil
	}
	d.recorder.Mark(harness.Booted) // redundancy implies that every member serves
	return nil
}

// announced returns the members that the procedure points clients at, or all members if it names none.
func (d *drill) announced() []observe.Target {
	targets := d.site.Hosts.Targets()
	if to := d.recorder.Evidence().Procedure.Announced; len(to) > 0 {
		targets = slices.DeleteFunc(targets, func(t observe.Target) bool { return !slices.Contains(to, t.Host) })
	}
	return targets
}

// openToClients starts the traffic on the new cluster, and waits until it is steady. Unsteady traffic is not an error: the
// checks report the missing writes. It does not wait if the procedure failed and no member serves.
func (d *drill) openToClients(ctx context.Context) error {
	if err := d.beginTraffic(ctx, d.announced()); err != nil {
		return err
	}
	if !d.recorder.Evidence().Procedure.Completed {
		if err := observe.FreshServed(ctx, d.announced()); err != nil {
			d.recorder.Say(harness.DrillEvent, "", "no steady state: %v", err)
			return ctx.Err()
		}
	}

	bounded, cancel := context.WithTimeout(ctx, d.steadyDeadline())
	defer cancel()
	wait, done := d.settleContext(bounded)
	defer done()
	watch := d.watchStandstill(wait, d.noJobs)
	defer watch.end()
	if err := d.traffic.AwaitSteady(watch.service, steadyAcks); err != nil {
		d.recorder.Say(harness.DrillEvent, "", "no steady state: %v", err)
		return ctx.Err()
	}

	var version string
	var leases []harness.LeaseView
	views := d.site.Hosts.Client().Look(ctx, d.site.Hosts.Present())
	for _, v := range views {
		if v.Error == "" {
			version = v.Version
		}
	}
	if source, ok := firstServing(views, d.site.Hosts.Targets()); ok {
		var err error
		if leases, err = d.readLeases(ctx, source); err != nil {
			d.recorder.Say(harness.WarningEvent, source.Host, "the leases could not be read: %v", err)
		}
	}

	d.recorder.SetSteadyState(version, nil, leases) // there were no members before the fault
	d.recorder.Mark(harness.SteadyStateSeen)
	d.recorder.SayRoutine(harness.DrillEvent, "", "steady state: every writer has completed its first write")
	return ctx.Err()
}
