package userjob

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// backdateFirstRun moves the files of the first run into the past, if the second run might overwrite them. The runbook then has
// an older backup to choose, unless the job removes it.
func (j *Job) backdateFirstRun(ctx context.Context) error {
	h := j.newHistory(j.last)
	dated := h.datedBackups()
	if slices.ContainsFunc(dated, func(d datedFile) bool { return !d.name.SortsByTime() }) {
		j.note("", j.exemptFromRedaction("The names of the backups do not sort by time. A runbook that takes the last name gets an old backup on some days."))
	}

	isMeasured := j.site.Backups.Job.Age == 0 // the time between the runs is given, as by a policy
	if !h.mayCollide() || isMeasured {
		return nil
	}
	for _, f := range j.catalog.files {
		h.spared[f.path] = true
	}
	return h.backdateNewest(ctx)
}

// exemptFromRedaction registers text as firedrill's own wording, so that it is not redacted when program output is withheld, and returns
// it.
func (j *Job) exemptFromRedaction(text string) string {
	j.site.Recorder.Output.Learn(text)
	return text
}

// tryRetention runs the job among old backups, and then in an outage. It returns a failure if the newest backup does not survive
// that. a is the job's good run on the recovered cluster.
func (j *Job) tryRetention(ctx context.Context, a attempt) (f *harness.JobFailure, err error) {
	if len(j.hosts(ctx)) == 0 {
		return j.judge(attempt{}, 0), nil
	}

	h := j.newHistory(a)
	if b := j.site.Recorder.Evidence().Batch; b != nil && b.OmitsRetention && !j.hasMoved {
		return nil, j.omitRetention(ctx, h, b.RetentionDrill)
	}

	next := scene{age: 1}
	switch {
	case len(h.datedBackups()) > 0:
		next.older, f, err = j.tryAmongOldBackups(ctx, h)
	case !a.rewrites(j.last):
		j.note("", j.exemptFromRedaction("The backup job's retention was not tested, because the drill found no date in its file names."))
		err = wait.For(ctx, catchUp) // the names may have the time of day, and the next run must get another
	case a.isDated():
		j.note("", "The backup job was not tested while etcd is down, because the drill cannot rename its only backup to an earlier date.")
		return nil, nil
	}
	if f == nil && err == nil {
		f, err = j.tryInOutage(ctx, h, a, next)
	}
	if f == nil && err == nil {
		f, err = j.judgeUnfinished(ctx, h)
	}
	if err != nil {
		return nil, err
	}
	return f, h.arrange(ctx, scene{age: 1}) // a second disaster must not find placeholders
}

// omitRetention takes the place of tryRetention if a different drill of the plan has those runs.
func (j *Job) omitRetention(ctx context.Context, h *history, testedBy string) error {
	j.site.Recorder.AddAssumption("the backup job keeps its newest backup when it prunes, and while etcd is down (only the drill %q tests that)", testedBy)
	if j.site.Recorder.Evidence().Occurrence != harness.FirstTime || len(h.datedBackups()) == 0 {
		return nil
	}
	return h.arrange(ctx, scene{age: 1}) // the second disaster finds the same files as after those runs
}

// tryAmongOldBackups runs the job on a full history. It returns the ages that the surviving backups have at the next run.
func (j *Job) tryAmongOldBackups(ctx context.Context, h *history) (map[place][]int, *harness.JobFailure, error) {
	dated := h.datedBackups()
	full := h.amongOldBackups()
	j.site.Recorder.SayRoutine(harness.BackupEvent, "", "running the backup job with old backups present, to test its retention")
	a, err := j.tryIn(ctx, h, full)
	if err != nil {
		return nil, nil, err
	}
	if a.wasCutShort() {
		return nil, a.failure, nil
	}
	if location := a.missedLocation(dated); location != "" {
		f, err := j.judgeMissedBackup(ctx, h, a, full, location)
		return nil, f, err
	}

	left := map[place][]int{}
	for _, d := range dated {
		p := d.file.place()
		kept, removed := h.survivors(d, full)
		if prunesByName(kept, removed, func(age int) string { return d.name.At(h.timeOf(age)) }) {
			problem := "removes backups in the order of their names, which do not sort by time, so on some days it removes the newest"
			f := &harness.JobFailure{Host: a.results[0].host, AmongOldBackups: true, Problem: j.exemptFromRedaction(problem)}
			return nil, f, j.locatePruning(ctx, h, full, f)
		}
		// The oldest shows whether a failed run prunes by age.
		left[p] = append(left[p], h.oldest())
		for _, age := range kept {
			left[p] = append(left[p], age+1)
		}
	}
	for _, text := range h.describePruning(full) {
		j.site.Recorder.AddAssumption("%s", text)
	}
	h.pruned = h.prunedEverywhere(full)
	h.adopt(a)
	return left, nil, nil
}

// tryIn runs the job in a scene, while etcd serves.
func (j *Job) tryIn(ctx context.Context, h *history, s scene) (attempt, error) {
	current := j.lowestRevision(ctx)
	if err := h.arrange(ctx, s); err != nil {
		return attempt{}, err
	}
	// A copy of a member's database file may lag behind, if an application still writes.
	a, err := j.tryNow(ctx, slices.Min(append([]int64{current}, h.revisions...)))

	isOld := func(f file) bool { return h.isFromScene(f, s) }
	a.written = slices.DeleteFunc(a.written, isOld)
	a.fresh = slices.DeleteFunc(a.fresh, isOld)
	return a, err
}

// wasCutShort reports whether the job did not run from its start to its end.
func (a attempt) wasCutShort() bool {
	return len(a.results) == 0 || slices.ContainsFunc(a.results, func(r result) bool { return r.timedOut || r.unscheduled != "" })
}

// missedLocation returns a location of these backups that got no new one, or "".
func (a attempt) missedLocation(backups []datedFile) string {
	for _, d := range backups {
		if !slices.ContainsFunc(a.fresh, func(f file) bool { return f.location == d.file.location }) {
			return d.file.location
		}
	}
	return ""
}

// judgeMissedBackup evaluates a run that left no new backup in a location full of old backups. The job is at fault only if it
// succeeds without the old backups, and did not merely stop at a placeholder that it cannot read.
func (j *Job) judgeMissedBackup(ctx context.Context, h *history, a attempt, s scene, location string) (*harness.JobFailure, error) {
	dated := h.datedBackups()
	failed := slices.ContainsFunc(a.results, func(r result) bool { return r.code != 0 })
	keptLast := slices.ContainsFunc(h.copies(), func(f file) bool { return f.location == location })
	h.follow(s)
	control, err := j.tryIn(ctx, h, scene{age: 1})
	if err != nil {
		return nil, err
	}

	delivers := control.missedLocation(dated) == ""
	if delivers {
		h.adopt(control)
	}
	if len(h.copies()) == 0 {
		return control.failure, nil
	}

	f := a.failureAmongOldBackups(j.exemptFromRedaction(fmt.Sprintf("does not keep its new backup once %s has many old ones", location)))
	if !delivers {
		f.Doubt = j.exemptFromRedaction("the job also took no backup without the old backups, so its retention could not be tested")
		return f, nil
	}
	if failed && keptLast {
		f.Doubt = j.exemptFromRedaction("the job may have failed because it cannot read the drill's placeholders for old backups")
		return f, nil
	}
	return f, j.locatePruning(ctx, h, s, f)
}

// failureAmongOldBackups returns a failure with the run's timing, last output and disk state, which the check needs to rule out
// an overloaded machine or a full disk. It prefers a host on which the job exited with an error.
func (a attempt) failureAmongOldBackups(problem string) *harness.JobFailure {
	failed := slices.IndexFunc(a.results, func(r result) bool { return r.code != 0 })
	r := a.results[max(failed, 0)]
	return &harness.JobFailure{
		Host: r.host, AmongOldBackups: true, Problem: problem, Begun: a.begun, Took: a.took, ExitCode: r.code, Output: r.message,
		DiskFull: a.failure != nil && a.failure.DiskFull,
	}
}

// survivors divides the ages of a backup's predecessors in a scene by whether their files are still there.
func (h *history) survivors(d datedFile, s scene) (kept, removed []int) {
	for _, age := range s.older[d.file.place()] {
		if h.has(d.file.place(), d.name, age) {
			kept = append(kept, age)
		} else {
			removed = append(removed, age)
		}
	}
	return kept, removed
}

// prunesByName reports whether a run has kept exactly the last names, although these are not the newest backups. A job that
// thins out its history also keeps some older backups, but they are spread over the names.
func prunesByName(kept, removed []int, nameOf func(age int) string) bool {
	if len(kept) == 0 || len(removed) == 0 || slices.Max(kept) < slices.Min(removed) {
		return false
	}
	firstKept := nameOf(0)
	for _, age := range kept {
		firstKept = min(firstKept, nameOf(age))
	}
	return !slices.ContainsFunc(removed, func(age int) bool { return nameOf(age) > firstKept })
}

// maxRotations bounds the further runs of a job that renames its backups in each failed run.
const maxRotations = 15

// tryInOutage runs the job while every etcd is paused, as its scheduler would during a disaster. If that first run removes or
// leaves files, it also tries later runs of the same outage. a is a good run.
func (j *Job) tryInOutage(ctx context.Context, h *history, a attempt, s scene) (*harness.JobFailure, error) {
	var later []int // the ages of the newest backup in the remaining runs
	for run := 1; ; run++ {
		if err := h.arrange(ctx, s); err != nil {
			return nil, err
		}
		if len(h.copies()) == 0 {
			doubt := "the drill lost the newest backup while backdating the files"
			return &harness.JobFailure{Host: a.results[0].host, Problem: "was not tested while etcd is down", Doubt: j.exemptFromRedaction(doubt)}, nil
		}

		before := j.catalog.files
		seen, err := j.runInOutage(ctx, maxOutage+a.took, j.scheduler.prepare(ctx, failingEtcdctl))
		if err != nil {
			return nil, err
		}
		j.keepOutput(harness.JobInOutage, seen.results)
		if !h.survived(before) {
			f := &harness.JobFailure{Host: a.results[0].host, InOutage: true, Problem: j.exemptFromRedaction(h.lossIn(s))}
			return f, j.locatePruning(ctx, h, s, f)
		}
		if !seen.isComplete() {
			return j.judgeIncomplete(a.results[0].host, seen), j.catalog.scan(ctx)
		}

		if run == 1 {
			s.debris, err = h.findDebris(ctx, s, before, seen)
			later = h.riskyAges(s)
		} else {
			s.debris, err = h.lastingDebris(ctx, s)
		}
		moved := h.follow(s)
		if moved && run <= maxRotations && !slices.Contains(later, s.age+1) {
			later = slices.Insert(later, 0, s.age+1)
		}
		if len(later) == 0 || err != nil {
			return nil, err
		}
		s = scene{age: later[0], debris: s.debris}
		later = later[1:]
	}
}

// survived reports whether the newest backup is still there. A job that needs no running etcd may have replaced it by a newer one.
func (h *history) survived(before []file) bool {
	for _, f := range h.catalog.usable() {
		if !slices.ContainsFunc(before, func(old file) bool { return old.content.revision == f.content.revision }) {
			h.revisions = append(h.revisions, f.content.revision)
		}
	}
	return len(h.copies()) > 0
}

// riskyAges returns the ages at which a later run of an outage may remove the newest backup, given the effects of its first run.
func (h *history) riskyAges(first scene) (ages []int) {
	if len(first.debris) > 0 {
		ages = append(ages, 2) // shows whether the job removes the debris of the run before
	}
	for _, d := range h.datedBackups() {
		if _, removed := h.survivors(d, first); len(removed) > 0 {
			ages = append(ages, slices.Min(removed))
		}
	}
	if len(ages) > 0 || len(first.older) == 0 {
		ages = append(ages, h.oldest())
	}
	slices.Sort(ages)
	return slices.Compact(ages)
}

// lossIn describes the loss of the newest backup in a scene of an outage.
func (h *history) lossIn(s scene) string {
	problem := "destroys its newest good backup if it runs while etcd is down"
	switch {
	case s.age >= h.oldest():
		problem += " for a long time"
	case s.age > 1:
		problem += " for " + words.Roughly(time.Duration(s.age)*h.step)
	}
	if len(s.debris) > 0 {
		problem += ", and each failed run leaves a file or a directory that is not a backup"
	}
	return problem
}
