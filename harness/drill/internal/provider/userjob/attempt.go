package userjob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// attempt is one start of the job on all its hosts.
type attempt struct {
	asked       time.Duration // when the drill began to prepare it
	begun, took time.Duration
	started     time.Time // begun, by the hosts' clock
	results     []result
	written     []file // the new or changed files
	fresh       []file // those of them that hold the current data, the newest first
	failure     *harness.JobFailure
}

// origin returns the host that a file is from, as far as that is known.
func (a attempt) origin(f file) string { return cmp.Or(f.host, a.results[0].host) }

// formats returns the compression, archive and encryption formats of the fresh files.
func (a attempt) formats() (all []string) {
	for _, f := range a.fresh {
		all = append(all, f.content.packed)
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// deliver runs the job and checks the files that it writes.
//
// In a drill the runs are seconds apart, so a job that names its file after the date may find that the file exists. If a run
// fails, or writes other formats than the previous run, deliver removes the previous run's files and repeats it. A failed run
// is excused if the repetition writes to one of the removed paths. This is tried twice, because the minute in a name may change
// in between.
func (j *Job) deliver(ctx context.Context) (first attempt, err error) {
	for range 2 {
		last := j.last
		if first, err = j.try(ctx); err != nil || !first.mayCollideWith(last) {
			return first, err
		}
		if err := j.catalog.remove(ctx, slices.Concat(last.written, first.written)); err != nil {
			return first, err
		}
		again, err := j.try(ctx)
		if err != nil || again.failure != nil || first.failure == nil || again.rewrites(last) {
			return again, err
		}
		j.last = again
	}
	return first, nil
}

func (a attempt) mayCollideWith(last attempt) bool {
	switch {
	case !last.isDated():
		return false
	case a.failure != nil:
		return !a.failure.Unscheduled && a.failure.Doubt == ""
	}
	return !slices.Equal(a.formats(), last.formats())
}

// timeZones are the offsets from UTC at which it may be another day.
var timeZones = []time.Duration{0, -12 * time.Hour, 14 * time.Hour}

// isDated reports whether a backup's path has today's day and month, in any time zone.
func (a attempt) isDated() bool {
	for _, f := range a.fresh {
		for _, offset := range timeZones {
			has := func(form string) bool { return strings.Contains(f.path, time.Now().UTC().Add(offset).Format(form)) }
			if has("02") && (has("01") || has("Jan")) {
				return true
			}
		}
	}
	return false
}

// holders returns the hosts that got a fresh file.
func (a attempt) holders() (hosts []string) {
	for _, f := range a.fresh {
		if !slices.Contains(hosts, f.host) {
			hosts = append(hosts, f.host)
		}
	}
	return hosts
}

// rewrites reports whether the attempt gave a backup the path of one of an earlier attempt.
func (a attempt) rewrites(earlier attempt) bool {
	return slices.ContainsFunc(a.fresh, func(f file) bool {
		return slices.ContainsFunc(earlier.fresh, func(old file) bool { return old.path == f.path })
	})
}

// catchUp is how long to wait for an applied revision to reach every member's database file. It also ensures that two runs
// start in different seconds.
const catchUp = time.Second

// try starts the job once.
func (j *Job) try(ctx context.Context) (a attempt, err error) {
	asked := j.site.Recorder.Now()
	current := j.currentRevision(ctx)
	due := time.Now().Add(catchUp)
	if j.cluster.HasStarterJob() { // it asks etcd for a snapshot, and copies no database file
		due = j.last.started.Add(j.last.took + catchUp)
	}
	if j.catalog.files == nil || j.site.Recorder.Marked(harness.ProcedureBegan) {
		if err := j.catalog.scan(ctx); err != nil {
			return a, err
		}
	}
	if err := wait.For(ctx, time.Until(due)); err != nil {
		return a, err
	}
	a, err = j.tryNow(ctx, current)
	a.asked = asked
	return a, err
}

// tryNow starts the job on the files of the last scan. Its backups must have the current revision.
func (j *Job) tryNow(ctx context.Context, current int64) (a attempt, err error) {
	now := j.site.Recorder.Now
	before := j.catalog.files
	start := j.scheduler.prepare(ctx)
	a.begun = now()
	a.started = time.Now()
	a.results = start()
	a.took = now() - a.begun
	for _, r := range a.results {
		err = errors.Join(err, r.err)
	}
	if err := errors.Join(err, j.catalog.scan(ctx)); err != nil {
		return a, err
	}
	a.written = slices.DeleteFunc(slices.Clone(j.catalog.files), func(f file) bool { return slices.Contains(before, f) })
	a.fresh = slices.DeleteFunc(slices.Clone(a.written), func(f file) bool { return f.content.problem != "" || f.content.revision < current })
	a.failure = j.judge(a, current)
	if a.failure != nil {
		a.failure.Begun = a.begun
		a.failure.Took = a.took
		a.failure.DiskFull = j.isDiskFull(ctx, a.failure.Host)
	}
	return a, nil
}

// currentRevision is lowestRevision. Before the fault it asks again if no member answers, which only a busy machine can explain.
func (j *Job) currentRevision(ctx context.Context) int64 {
	if j.site.Recorder.Marked(harness.Struck) {
		return j.lowestRevision(ctx)
	}
	return j.awaitRevision(ctx)
}

// awaitRevision waits until a member serves requests, and returns lowestRevision.
func (j *Job) awaitRevision(ctx context.Context) (revision int64) {
	ctx, cancel := context.WithTimeout(ctx, j.site.Limit(pauseTimeout))
	defer cancel()
	_ = wait.Until(ctx, wait.Often, "a member serves requests", func(ctx context.Context) (bool, string) { // the result is 0 then
		revision = j.lowestRevision(ctx)
		return revision > 0, ""
	})
	return revision
}

// lowestRevision returns the revision that every serving member has, or 0 if none serves.
func (j *Job) lowestRevision(ctx context.Context) (lowest int64) {
	for _, v := range j.site.Hosts.Client().Look(ctx, j.site.Hosts.PoweredOn(ctx)) {
		if v.Serves && (lowest == 0 || v.Revision < lowest) {
			lowest = v.Revision
		}
	}
	return lowest
}

// judge returns the failure of an attempt, or nil. It is acceptable for only one host, such as the leader, to take the backup,
// but the job must not fail on a host where its last run succeeded.
func (j *Job) judge(a attempt, current int64) *harness.JobFailure {
	if len(a.results) == 0 {
		return &harness.JobFailure{Host: "its hosts", Problem: "did not run", Doubt: "none of the job's hosts is running"}
	}
	for _, r := range a.results {
		switch {
		case r.unscheduled != "":
			return r.notScheduled()
		case r.timedOut:
			return &harness.JobFailure{Host: r.host, Problem: "did not finish in time",
				Doubt: "a drill cannot wait for a job that sleeps, or that keeps retrying an external server"}
		}
	}
	blamed := a.results[max(0, slices.IndexFunc(a.results, func(r result) bool { return r.code != 0 }))]
	for _, location := range j.cluster.Job.Files {
		if f := a.judgeLocation(location, current); f != nil {
			f.Host = blamed.host
			f.ExitCode = blamed.code
			f.Problem = fmt.Sprintf("exited with status %d, and %s", blamed.code, f.Problem)
			return f
		}
	}
	for _, r := range a.results {
		if r.code != 0 && slices.ContainsFunc(j.last.results, func(was result) bool { return was.host == r.host && was.code == 0 }) {
			return &harness.JobFailure{Host: r.host, ExitCode: r.code, Problem: fmt.Sprint("exited with status ", r.code)}
		}
		was := j.last.holders()
		are := a.holders()
		if len(are) < len(was) && slices.Contains(was, r.host) && !slices.Contains(are, r.host) {
			return &harness.JobFailure{Host: r.host, ExitCode: r.code, Problem: "left no new, usable backup on this host"}
		}
	}
	if current == 0 {
		return &harness.JobFailure{Host: blamed.host, Problem: "left a backup of unknown age", Doubt: "no member reported its revision"}
	}
	return nil
}

// judgeLocation returns a failure if a location got no fresh file. It describes the new file that is most like a backup.
func (a attempt) judgeLocation(location string, current int64) *harness.JobFailure {
	there := func(f file) bool { return f.location == location }
	if slices.ContainsFunc(a.fresh, there) {
		return nil
	}
	at := slices.IndexFunc(a.written, there)
	if at < 0 {
		return &harness.JobFailure{Problem: "left no new file in " + location, NoNewFile: true}
	}
	f := a.written[at]
	problem := cmp.Or(f.content.problem, fmt.Sprintf("it has revision %d, but every member had reached %d before the job began", f.content.revision, current))
	return &harness.JobFailure{Problem: fmt.Sprintf("%s is not a usable backup: %s", f.path, problem), Doubt: f.content.doubt}
}
