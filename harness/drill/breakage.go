package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/bootstrap"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// breakage is an internal error that aborts a drill: an agent is lost, etcd does not start at all, or the disk is full. It is
// the cancellation cause of the drill's context.
type breakage struct {
	host string // "": the failure is not on a host
	err  error
	hint string
}

func (b *breakage) Error() string { return b.err.Error() }
func (b *breakage) Unwrap() error { return b.err }

// abortWith ends the drill because the harness cannot continue. Only the first cause is kept. It may be called from any
// goroutine, even before the drill waits for anything.
func (d *drill) abortWith(b breakage) {
	if errors.Is(b.err, harness.ErrAgentLost) {
		b.hint = watchdog.AgentLostHint
	}
	d.abort(&b)
}

// agentLossDelay is how long a runtime may take to report which agent is lost, after a call to the host has failed.
const agentLossDelay = time.Second

// explainFailure returns the error for a stage of the drill that did not finish. It names the stage, the cause and the host,
// and adds the last lines of the host's log and a hint.
func (d *drill) explainFailure(ctx context.Context, doing string, err error) error {
	if errors.Is(err, harness.ErrAgentLost) {
		_ = wait.For(ctx, agentLossDelay)
	}

	cause := context.Cause(ctx)
	var own *breakage
	switch {
	case errors.As(cause, &own):
		err = fmt.Errorf("%s: %w", doing, own)
		if own.host != "" {
			err = errors.Join(err, d.lastLines(ctx, own.host))
		}
		return hint.Default(err, own.hint)
	case cause != nil && err == nil:
		return fmt.Errorf("%s: %w", doing, cause)
	case cause != nil && !errors.Is(err, cause):
		return fmt.Errorf("%s: %w (%w)", doing, cause, err)
	case errors.Is(err, harness.ErrAgentLost):
		return hint.Default(fmt.Errorf("%s: %w", doing, err), watchdog.AgentLostHint)
	}
	return fmt.Errorf("%s: %w", doing, err)
}

const (
	etcdHint     = "the lines above are from etcd's log; check --etcd-arg, --etcd-version, --etcd-bin and --image"
	obstacleHint = "if that unit or health check needs something that only your nodes have, change it in the cluster's directory"
	diskHint     = "free some disk space, or move the evidence with --out DIR, and the backups and the process runtime's hosts with TMPDIR"
)

// boot creates the cluster.
func (d *drill) boot(ctx context.Context) error {
	d.addChecksOfAdoptedAuth()
	if err := d.bootstrap.Boot(ctx); err != nil {
		return d.explainBoot(ctx, err)
	}
	if d.opts.PreloadFrom != "" && d.runsCheck(check.ApplicationsWorked{}) {
		return d.bootstrap.TakeStock(ctx) // recount the keys, because the snapshot's summary includes those of the applications
	}
	return nil
}

// explainBoot adds what the hosts wait for, and the end of etcd's logs, to the error of a cluster that does not come up.
func (d *drill) explainBoot(ctx context.Context, err error) error {
	timedOut := errors.Is(context.Cause(ctx), context.DeadlineExceeded)
	if err == nil || (ctx.Err() != nil && !timedOut) {
		return err
	}

	advice := ""
	var lastLines error
	if errors.Is(err, bootstrap.ErrNoStart) || timedOut {
		advice = cmp.Or(d.plan.startHint, etcdHint)
		lastLines = d.lastLines(ctx, d.site.Cluster.Initial...)
	}
	obstacles := d.startObstacles(ctx)
	if obstacles != nil {
		advice = obstacleHint
	}
	return hint.Default(errors.Join(err, obstacles, lastLines), advice)
}

// startObstacles returns what holds up the start of the hosts, or nil. ctx may have ended.
func (d *drill) startObstacles(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), journalDeadline)
	defer cancel()

	var errs []error
	for _, h := range d.site.Hosts.WithOthers() {
		for _, obstacle := range d.site.Provider.StartObstacles(ctx, h) {
			errs = append(errs, errors.New(obstacle))
		}
	}
	return errors.Join(errs...)
}

// endIfOverloaded checks whether err is a timeout caused by overload of this machine. If so, it ends the drill and returns the
// explanation; otherwise it returns "". Neither firedrill nor etcd is at fault, so the drill still gets a verdict, with the
// failed precondition machine-kept-up. A timeout of the user's backup store remains an error, because that store is not on this
// machine.
func (d *drill) endIfOverloaded(ctx context.Context, err error) (why string) {
	elsewhere := d.opts.Store != "" && errors.Is(err, store.ErrUnavailable)
	if ctx.Err() != nil || elsewhere || !errors.Is(err, context.DeadlineExceeded) {
		return ""
	}

	busy, explains := delayBeforeDeadline(d.machine.SoFar(d.recorder.Dir), d.partBegan, d.recorder.Now())
	if !explains {
		return ""
	}
	d.recorder.Say(harness.WarningEvent, "", "drill aborted: %s: %v", busy, err)
	d.breakOff(ctx, machineTooBusy)
	return fmt.Sprintf("%s, and the drill timed out: %v", busy, err)
}

// shortDeadline is the usual length of a wait within a part of a drill.
const shortDeadline = 15 * time.Second

// delayBeforeDeadline returns how much this machine delayed a stage that timed out, and whether that explains the timeout. It
// considers both the whole stage and a shorter wait at its end, because either deadline may have expired.
func delayBeforeDeadline(m harness.MachineRecord, began, ended time.Duration) (d delay.Delay, explains bool) {
	d = delay.Between(m, began, ended)
	if !d.ExplainsDeadline() {
		d = delay.Between(m, max(began, ended-shortDeadline), ended)
	}
	return d, d.ExplainsDeadline()
}

// breakOff stops the background work of a drill that ends early, and selects the checks that still apply.
func (d *drill) breakOff(ctx context.Context, why outcome) {
	d.site.Backups.Stop()
	_ = d.stopTraffic(ctx)    // no check reads the last answers
	_ = d.closeApplications() // their records are complete
	d.reviseChecks(why)
}

// recordWithoutFault records etcd's version and the hosts for a drill that ends before the fault.
func (d *drill) recordWithoutFault(ctx context.Context) {
	version := ""
	for _, view := range d.site.Hosts.Client().Look(ctx, d.site.Hosts.Present()) {
		version = cmp.Or(version, view.Version)
	}
	d.recorder.SetSteadyState(version, nil, nil)
	d.recorder.SetRecovered(nil, nil, d.site.HostEvidence(ctx))
}

// lastLines returns the last lines of the hosts' journals or etcd logs as an error. ctx may have ended.
func (d *drill) lastLines(ctx context.Context, hosts ...string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), journalDeadline)
	defer cancel()

	var errs []error
	for _, name := range hosts {
		if journal := d.site.Provider.Journal(ctx, name, 2*logLines); journal != "" { // systemd adds about as many lines
			errs = append(errs, fmt.Errorf("the last lines of the journal on %s:\n%s", name, d.recorder.Output.EtcdLog(journal)))
			continue
		}
		if l, err := d.recorder.Log(name); err == nil {
			errs = append(errs, fmt.Errorf("the last lines of etcd's log on %s:\n%s", name, d.recorder.Output.EtcdLog(l.Last(logLines))))
		}
	}
	return errors.Join(errs...)
}

// logLines is how many lines of a log an error includes. etcd explains its exit in one or two, after its flags.
const logLines = 5

// startsAllowed is the number of unrequested exits before the steady state that counts as a crash loop. A single exit may be
// due to a port that was still in use. The agent restarts etcd with a growing back-off, so without this limit a crash loop
// would last until the deadline.
const startsAllowed = 3

// handleHostEvent ends the drill if an event shows that the harness cannot start etcd.
func (d *drill) handleHostEvent(e harness.HostEvent) {
	switch {
	case e.Kind == harness.ManifestBad:
		d.abortOnBadManifest(e)
	case e.Kind == harness.EtcdExited && e.Exit != nil:
		d.abortOnCrashLoop(e.Host, *e.Exit)
	}
}

// abortOnBadManifest ends the drill if an agent cannot read a manifest that the harness wrote. A bad manifest that a step
// wrote is a finding.
func (d *drill) abortOnBadManifest(e harness.HostEvent) {
	if d.isHarnessFault(e.Host) {
		d.abortWith(breakage{host: e.Host, hint: cmp.Or(d.plan.startHint, "check --etcd-arg for characters that are special in YAML"), err: fmt.Errorf("the manifest on %s cannot be run: %s", e.Host, e.Text)})
	}
}

// isHarnessFault reports whether a failure to start etcd on a host is due to firedrill or the user's options, rather than a
// finding of the drill. After the steady state it is always a finding. If the fault occurs during cluster creation, it is a
// finding on the affected hosts, and on every host once the procedure has begun.
func (d *drill) isHarnessFault(host string) bool {
	if d.recorder.Marked(harness.SteadyStateSeen) {
		return false
	}
	struck := d.wasStruck(host)
	isFinding := d.scenario.AtBirth && (d.recorder.Marked(harness.ProcedureBegan) || struck)
	return !isFinding
}

// abortOnCrashLoop ends the drill if etcd keeps exiting on a host while that is the harness's fault.
func (d *drill) abortOnCrashLoop(host string, exit harness.EtcdExit) {
	if exit.Asked || d.bootstrap.RunsEntrypoints() || !d.isHarnessFault(host) {
		return
	}

	exits := 0
	for _, earlier := range d.recorder.Evidence().Exits {
		if earlier.Host == host && !earlier.Asked {
			exits++
		}
	}
	if exits == startsAllowed {
		d.abortWith(breakage{
			host: host, hint: cmp.Or(d.plan.startHint, etcdHint),
			err: fmt.Errorf("etcd on %s does not start: it exited %d times; the last time it %s", host, startsAllowed, exit),
		})
	}
}
