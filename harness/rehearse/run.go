package rehearse

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/pace"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/hardware"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports"
)

// The rehearsal's deadlines. Most grow with the snapshot; see scaled.
const (
	hostsDeadline   = 5 * time.Minute  // hosts up; a Kubernetes cluster may create their disks and pull their image first
	restoreDeadline = 10 * time.Minute // the file copied to the hosts, and restored
	serveDeadline   = 60 * time.Second // etcd started, serving and hashed
	inspectDeadline = time.Minute      // members listed, keys counted
	writeDeadline   = 30 * time.Second // the first acknowledged write, and again its deletion
	trialSlack      = 45 * time.Second // added to the waits of post-recovery tests, so that a restart may take as long as the first start
	closeDeadline   = 60 * time.Second // tear down, also after Ctrl-C
)

// rehearsal is the state of one call of Run.
type rehearsal struct {
	o     Options
	plan  plan
	start time.Time
	abort context.CancelCauseFunc // ends the rehearsal because firedrill itself failed

	otherLoad    *hardware.Meter
	scratch      *os.File // our own copy of the snapshot, while it is needed
	rack         harness.Rack
	members      []*member
	restoreBegun time.Time // the restore time starts here, because the user's hosts need not boot

	client      livecluster.Client
	authority   *pki.Authority // the CA that issues the certificates
	certificate pki.Pair       // the client certificate

	progress sync.Mutex    // held while progress is reported
	lastSaid time.Duration // when it was last reported
	report   reports.Rehearsal
	seen     seen
}

// Run rehearses a snapshot. An error means that there is no verdict, because the snapshot could not be reached or firedrill
// itself failed. Everything that was started is stopped on every path, a panic included.
func Run(ctx context.Context, rt harness.Runtime, o Options) (report reports.Rehearsal, err error) {
	p, err := newPlan(o)
	if err != nil {
		return reports.Rehearsal{}, err
	}

	r := &rehearsal{o: o, plan: p, start: time.Now()}
	r.report = reports.Rehearsal{
		Schema: reports.RehearsalSchemaVersion, Kind: reports.RehearsalKind, ID: fmt.Sprintf("%08x", rand.Uint32()), Started: r.start, Firedrill: o.Version,
		Runtime: rt.Name(), Members: len(p.hosts), Source: reports.RehearsedSource{Location: snapshot.Redacted(o.Snapshot)}, Hosts: []reports.RehearsedHost{},
		Limits: o.Limits(),
	}
	r.seen.evidence = harness.Evidence{
		Hosts: p.hosts, BornHosts: p.hosts, ElectionTimeout: harness.ElectionTimeoutOf(p.args),
		TrafficPrefix: "/firedrill/rehearsal/" + r.report.ID + "/", // the ID is random, so no key of the snapshot is replaced
	}

	ctx, r.abort = context.WithCancelCause(ctx)
	watch := hardware.Begin(os.TempDir(), func() time.Duration { return time.Since(r.start) }, func(err error) { r.abort(err) })
	finishWatch := sync.OnceValue(func() harness.MachineRecord { return watch.Finish(os.TempDir()) })
	defer finishWatch()
	r.otherLoad = hardware.OpenMeter(rt.Name())
	defer r.otherLoad.Close()

	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the rehearsal panicked: %w", crew.Crashed(p))
		}
		r.abort(nil)
		if err = r.close(err); err != nil {
			report = reports.Rehearsal{}
		}
		if errors.Is(err, syscall.ENOSPC) {
			err = hint.Default(err, "free some disk space, or set TMPDIR to another disk; TMPDIR holds the copy of the snapshot, "+
				"and the hosts of the process runtime")
		}
	}()

	err = r.run(ctx, rt)
	// Observations after the end of the context cannot be trusted.
	if cause := context.Cause(ctx); cause != nil && !errors.Is(err, cause) {
		err = fmt.Errorf("rehearse %s: %w", snapshot.Redacted(o.Snapshot), cause)
	}
	if err != nil {
		return reports.Rehearsal{}, err
	}

	r.report.Phases.Total = milliseconds(time.Since(r.start))
	r.seen.evidence.Machine = finishWatch()
	if !r.restoreBegun.IsZero() {
		for _, m := range r.members {
			r.report.Hosts = append(r.report.Hosts, m.report)
			r.report.Phases.Restore = max(r.report.Phases.Restore, m.report.Restore)
		}
	}

	r.seen.evidence.Machine.OwnLoad = dbsize.IsLarge(r.report.Source.Bytes) && r.otherLoad.Load().IsQuiet()
	r.noteOtherLoad()
	r.report.Findings = r.judge()
	r.report.Verdict = harness.Judge(r.report.Findings, false)
	hasAuth := r.report.Snapshot != nil && r.report.Snapshot.Auth
	if r.report.Verdict == harness.Inconclusive && o.As.Name != "" && hasAuth {
		r.note("hint: without --user the rehearsal acts as root, who has every permission and needs no password")
	}

	disk := ""
	if rt.Name() == "process" {
		disk = os.TempDir()
	}
	r.report.Machine = hardware.This(disk)
	r.report.PeakMemory = hardware.PeakMemory()
	return r.report, nil
}

// run runs the phases of a rehearsal in order.
func (r *rehearsal) run(ctx context.Context, rt harness.Runtime) error {
	defer crew.InBackground(ctx, r.showProgress)()
	if err := r.prepareAPIServer(ctx); err != nil {
		return err
	}

	if err := r.fetch(ctx); err != nil {
		return err
	}
	if r.seen.unfit == "" {
		if err := r.examine(ctx); err != nil {
			return err
		}
	}
	switch {
	case r.seen.none:
		r.say(harness.WarningEvent, "", "there is no snapshot: %s", r.seen.unfit)
		return nil
	case r.seen.unfit != "":
		r.say(harness.WarningEvent, "", "the snapshot cannot be restored: %s", r.seen.unfit)
		return nil
	}

	if err := r.checkPlainEndpoints(); err != nil {
		return err
	}
	if err := r.checkDiskSpace(ctx, rt); err != nil {
		return err
	}
	if err := r.provision(ctx, rt); err != nil {
		return err
	}
	if version := r.report.Snapshot.StorageVersion; isKnownNewer(version, r.report.EtcdVersion) {
		r.seen.tooNew = fmt.Sprintf("the file was written by etcd %s, but the hosts run etcd %s, which cannot read it", minor(version), r.report.EtcdVersion)
		r.note("hint: rehearse with etcd %s or later: choose it with --etcd-version, --image or --etcd-bin", minor(version))
		r.say(harness.WarningEvent, "", "the snapshot cannot be restored: %s", r.seen.tooNew)
		return nil
	}

	if err := r.restore(ctx); err != nil || !r.seen.serving {
		return err
	}
	if err := r.inspect(ctx); err != nil {
		return err
	}
	if err := r.withAPIServer(ctx, r.verify); err != nil {
		return err
	}
	return r.runTrials(ctx)
}

// close releases all resources, and returns the error why joined with any errors of the cleanup. It has its own deadline,
// because the caller's context may have ended.
func (r *rehearsal) close(why error) error {
	ctx, cancel := context.WithTimeout(context.Background(), closeDeadline)
	defer cancel()

	r.closePlainEndpoints()
	var errs []error
	if r.rack != nil {
		errs = append(errs, r.rack.Close(ctx, false))
	}
	errs = append(errs, r.discard())

	for _, err := range errs {
		if err != nil && !errors.Is(why, err) {
			why = errors.Join(why, err)
		}
	}
	return why
}

// discard removes our copy of the snapshot.
func (r *rehearsal) discard() error {
	if r.scratch == nil {
		return nil
	}
	err := r.scratch.Close()
	r.scratch = nil
	return err
}

// scaled extends a limit for a large snapshot, and for the members' settings.
func (r *rehearsal) scaled(limit time.Duration) time.Duration {
	members := pace.Of(slices.Repeat([][]string{r.plan.args}, len(r.plan.hosts))...)
	return limit + dbsize.Slack(r.report.Source.Bytes) + members.Slack()
}

// within returns a context with a time limit. Its cause names the limit.
func within(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("the time limit of %v was exceeded: %w", limit, context.DeadlineExceeded))
}

func (r *rehearsal) note(format string, args ...any) {
	r.report.Notes = append(r.report.Notes, fmt.Sprintf(format, args...))
}

func (r *rehearsal) say(kind harness.EventKind, host, format string, args ...any) {
	if r.o.Progress == nil {
		return
	}
	r.progress.Lock()
	defer r.progress.Unlock()
	r.lastSaid = time.Since(r.start)
	r.o.Progress(harness.Event{At: r.lastSaid, Kind: kind, Host: host, Text: fmt.Sprintf(format, args...)})
}

// showProgress breaks a long silence, until ctx is done.
func (r *rehearsal) showProgress(ctx context.Context) {
	for wait.For(ctx, time.Second) == nil {
		r.progress.Lock()
		silence := time.Since(r.start) - r.lastSaid
		r.progress.Unlock()
		if silence >= dbsize.ProgressInterval {
			r.say(harness.StepEvent, "", "still running")
		}
	}
}

// noteOtherLoad adds a note if other programs have slowed the restore down.
func (r *rehearsal) noteOtherLoad() {
	others := r.otherLoad.Load()
	why := others.Warning()
	if d := r.delayInRecovery(); why == "" && !others.IsQuiet() && d.Lost+d.Slowed > r.seen.waited/2 {
		why = d.String()
	}
	if why != "" && !r.restoreBegun.IsZero() {
		r.note("timing is unreliable, but data checks are not affected: %s", why)
	}
}

// milliseconds rounds up, because 0 means that something did not happen.
func milliseconds(d time.Duration) int64 {
	return int64((d + time.Millisecond - 1) / time.Millisecond)
}
