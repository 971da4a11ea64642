package userjob

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// BeforeRecovery records which files the disaster has left. Before a runbook it runs the job once more, because a scheduler
// does not know about the disaster.
func (j *Job) BeforeRecovery(ctx context.Context, r site.Recovery) error {
	defer j.catalog.release()
	if err := j.equip(ctx); err != nil {
		return err
	}
	if err := j.recordLostFiles(ctx); err != nil {
		return err
	}
	if err := j.noteExcludedHosts(ctx); err != nil {
		return err
	}
	switch {
	case !r.Manual || !backups.RunsInDisaster(j.site.Backups.Job):
	case r.GameDay: // the team is at work already, and the drill would rename its files and end its commands
		j.site.Recorder.AddAssumption("no backup is due during the recovery")
	default:
		run, err := j.runInDisaster(ctx)
		if err != nil {
			return fmt.Errorf("run the backup job %s after the fault: %w", j.record.Name, err)
		}
		j.record.InDisaster = &run
	}
	j.site.Recorder.SetBackupJob(j.record)

	kept, err := j.site.Backups.NewestFirst()
	if len(kept) > 0 {
		j.site.Recorder.AddFetch(harness.FetchRecord{Backup: kept[0].Name, At: j.site.Recorder.Now(), Bytes: kept[0].Bytes, Brought: true})
	}
	return err
}

// recordLostFiles records the usable files from before the fault, and which of them the fault has destroyed.
func (j *Job) recordLostFiles(ctx context.Context) error {
	before := j.catalog.usable()
	if err := j.catalog.scan(ctx); err != nil {
		return fmt.Errorf("list the files of the backup job: %w", err)
	}
	j.record.Files = []harness.BackupFile{}
	for _, f := range before {
		is := f.evidence()
		is.Lost = !slices.Contains(j.catalog.files, f)
		j.record.Files = append(j.record.Files, is)
		if is.Lost && !j.catalog.has(harness.Backup{Revision: f.content.revision}) {
			j.site.Recorder.AddNote(f.host, "", "The disaster destroyed backups that were stored only in "+f.location+".")
		}
	}
	return j.forgetRemoved(ctx)
}

// runInDisaster runs the job on the hosts that have survived, if it can start there.
func (j *Job) runInDisaster(ctx context.Context) (run harness.DisasterRun, err error) {
	run = harness.DisasterRun{Files: j.record.Remaining()}
	ev := j.site.Recorder.Evidence()
	if slices.ContainsFunc(j.site.Backups.List(), func(b harness.Backup) bool { return b.Begun > ev.Marks[harness.Struck] }) {
		run.Serves = true
		return run, nil // the fault has waited for a backup, as a deletion does
	}

	run.Serves, run.Alarm = j.clusterState(ctx)
	h := j.newHistory(j.last)
	run.NotRun = j.whyNotRun(ctx, run, h)
	if run.NotRun != "" {
		j.site.Recorder.SayRoutine(harness.BackupEvent, "", "the backup job does not run in the disaster, because %s", run.NotRun)
		return run, nil
	}
	if err := j.awaitNewName(ctx, h, run.Serves); err != nil {
		return run, err
	}

	before := j.catalog.files
	entries, err := j.catalog.entries(ctx)
	if err != nil {
		return run, err
	}
	j.site.Recorder.SayRoutine(harness.BackupEvent, "", "running the backup job in the disaster")
	a, seen, err := j.startOnSurvivors(ctx, j.limitInDisaster(run.Serves))
	if err := errors.Join(err, j.catalog.scan(ctx)); err != nil {
		return run, err
	}
	j.keepOutput(harness.JobInDisaster, a.results)
	j.cutOffOn = seen.cutOffOn
	run.EndedClient = seen.killedClient
	run.NotRun = seen.notStarted
	if err := j.removePartialFiles(ctx, before); err != nil {
		return run, err
	}

	run.Files = j.sortOut(&a, before)
	if run.Left, err = j.findLeftovers(ctx, a, before, entries); err != nil {
		return run, err
	}
	if (len(a.fresh) == 0 || seen.blocks(a)) && run.NotRun == "" {
		run.Failure = failureInDisaster(a, seen)
		run.Failure.DiskFull = j.isDiskFull(ctx, run.Failure.Host)
		j.site.Recorder.Output.Learn(run.Failure.Problem, run.Failure.Doubt) // they are the drill's own words
		j.site.Recorder.Say(harness.BackupEvent, run.Failure.Host, "in the disaster, the backup job %s", run.Failure.Problem)
	}
	if err := errors.Join(j.addBackups(ctx, a), j.forgetRemoved(ctx)); err != nil {
		return run, err
	}
	if run.Failure != nil && len(run.Files) == 0 && len(j.record.Remaining()) > 0 {
		err = j.locateDestruction(ctx, run.Failure)
	}
	return run, err
}

// isOriginal reports whether a host is the machine that it was before the fault. A replacement has the job too, but the recovery
// begins before the job's next turn there.
func (j *Job) isOriginal(host string) bool {
	_, gone := j.site.Recorder.Evidence().Gone[host]
	return !gone && j.cluster.Predecessor(host) == host
}

// originalHosts returns the job's hosts that the fault has left, and that are on.
func (j *Job) originalHosts(ctx context.Context) []jobHost {
	return slices.DeleteFunc(j.hosts(ctx), func(h jobHost) bool { return !j.isOriginal(h.machine.Name()) })
}

// stateTimeout bounds the question whether the members serve requests.
const stateTimeout = 5 * time.Second

// clusterState reports whether a surviving member serves requests, and whether it has an alarm.
func (j *Job) clusterState(ctx context.Context) (serves, alarm bool) {
	if j.site.Recorder.Marked(harness.QuorumLost) {
		return false, false
	}
	ctx, cancel := context.WithTimeout(ctx, j.site.Limit(stateTimeout))
	defer cancel()
	members := slices.DeleteFunc(j.site.Hosts.PoweredOn(ctx), func(h harness.Host) bool { return !j.isOriginal(h.Name()) })
	for _, v := range j.site.Hosts.Client().Look(ctx, members) {
		if v.Serves {
			return true, len(v.Alarms) > 0
		}
	}
	return false, false
}

// whyNotRun returns why the job cannot run in this disaster, or "".
func (j *Job) whyNotRun(ctx context.Context, run harness.DisasterRun, h *history) string {
	ev := j.site.Recorder.Evidence()
	switch {
	case j.cluster.Job.InKubernetes != nil && (!run.Serves || run.Alarm):
		return "Kubernetes cannot create a Job while etcd accepts no writes"
	case len(j.originalHosts(ctx)) == 0:
		return "the job has lost all its hosts"
	case h.needsNewName(run.Serves) && len(ev.FilledDisks) > 0:
		return "the drill cannot backdate the job's files on a full disk"
	case ev.RevisionGap != nil && j.site.Recorder.Marked(harness.QuorumLost) && len(ev.Survivors) > 0:
		// A backup of a survivor has the revision gap in it, so a restore without a bump would not disturb the applications.
		j.site.Recorder.AddAssumption("no backup is due before the recovery, so that the applications meet an old one")
		return "the applications are tested with a backup from before the disaster"
	}
	return ""
}

// awaitNewName ensures that the next run does not write to the dated name of the last, unless it would on the job's schedule.
func (j *Job) awaitNewName(ctx context.Context, h *history, serves bool) error {
	if h.needsNewName(serves) {
		return h.backdateAll(ctx, time.Now().Add(-j.site.Recorder.Now()))
	}
	return wait.For(ctx, time.Until(j.last.started.Add(j.last.took+catchUp)))
}

// sortOut fills in the files of an attempt, and returns the usable backups after it. A snapshot that is not newer than the last
// backup does not count, because it is of a member that lags behind, or of an empty cluster.
func (j *Job) sortOut(a *attempt, before []file) (usable []harness.BackupFile) {
	var last int64
	for _, b := range j.site.Backups.List() {
		last = max(last, b.Revision)
	}
	a.written = slices.DeleteFunc(slices.Clone(j.catalog.files), func(f file) bool { return slices.Contains(before, f) })
	for _, f := range j.catalog.usable() {
		switch {
		case f.isAmong(before):
		case f.content.revision > last:
			a.fresh = append(a.fresh, f)
		default:
			continue
		}
		usable = append(usable, f.evidence())
	}
	return usable
}

// isAmong reports whether one of these files has the same snapshot.
func (f file) isAmong(files []file) bool {
	return f.isUsable() && slices.ContainsFunc(files, func(other file) bool { return other.holds(harness.Backup{Revision: f.content.revision}) })
}

// failureInDisaster describes an attempt that left no new backup, or would have left none without the drill's help.
func failureInDisaster(a attempt, seen boundedRun) *harness.JobFailure {
	r := a.results[max(0, slices.IndexFunc(a.results, func(r result) bool { return r.code != 0 }))]
	f := &harness.JobFailure{Host: r.host, ExitCode: r.code, Begun: a.begun, Took: a.took, Output: r.message, Problem: "saved no backup"}
	switch {
	case r.unscheduled != "":
		f = r.notScheduled()
	case seen.blocks(a):
		f.Problem += ", because its etcdctl has no --command-timeout, and waits for ever for a member that it cannot reach"
		f.Output = "" // it is about the drill's signal
		if seen.isWrapped && (len(a.fresh) > 0 || seen.waited > 0) {
			f.Doubt = "it runs under timeout, which may limit one attempt or the whole job"
		}
	case seen.waited > 0:
		f.Problem += " within " + words.Roughly(seen.waited)
		f.Doubt = "a drill cannot wait for a job that sleeps, or that keeps retrying"
	case seen.killedClient:
		f.Problem += ", because its etcdctl waited for a member that it cannot reach"
		f.Output = ""
	}
	return f
}

// addBackups records the backups of the run in the disaster.
func (j *Job) addBackups(ctx context.Context, a attempt) error {
	// The run after the recovery may find these files in its way.
	isOldBackup := func(f file) bool { return f.isUsable() && !slices.Contains(a.fresh, f) }
	j.last.written = slices.Concat(j.last.written, slices.DeleteFunc(slices.Clone(a.written), isOldBackup))

	known := j.site.Backups.List()
	run := known[len(known)-1].Run
	// If a location got no backup, the former is still the newest there. So a complication must hit both.
	if !slices.ContainsFunc(j.cluster.Job.Files, func(location string) bool { return a.judgeLocation(location, 0) != nil }) {
		run++
	}
	taken, err := j.keep(ctx, a, run)
	for i := range taken {
		taken[i].InDisaster = true
	}
	j.site.Backups.Add(taken...)
	return err
}
