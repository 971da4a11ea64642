package userjob

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/datedname"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// How many consecutive past runs are simulated, by type of location. Buckets and volumes get fewer because they are slow: a job
// may start a client for each object that it removes, and the drill copies each file of a volume to every node.
const (
	runsInDirectory = 400
	runsOnVolume    = 110
	runsInBucket    = 32
)

// longAgo is the least age of a history's oldest backup, and the length of the longest outage.
const longAgo = 400 * datedname.Day

// longNumber matches a path that may have a date.
var longNumber = lazyregexp.New(`\d{4}|\d\d\D\d\d\D\d\d`)

// place is a location on one host. A bucket and a volume have no host.
type place struct{ location, host string }

func (f file) place() place { return place{f.location, f.host} }

func (f file) relativePath() string {
	return strings.TrimPrefix(f.path, strings.TrimSuffix(f.location, "/")+"/")
}

func (f file) isUsable() bool { return f.content.problem == "" }

// datedFile is a file with the date pattern found in its relative path.
type datedFile struct {
	file file
	name datedname.Name
}

func (d datedFile) isDatedBackup() bool { return d.name.IsDated() && d.file.isUsable() }

// scene describes the files that are set up before a run of the job. Ages are multiples of history.step.
type scene struct {
	age    int             // the age of the newest backup
	older  map[place][]int // the ages of the placeholders for older backups
	debris []debris        // left by each failed run since the newest backup
}

// history simulates the passage of time for the job by backdating its files. The hosts' clock cannot be changed, because it is
// the local machine's.
type history struct {
	catalog *catalog
	every   time.Duration   // the time between two runs
	step    time.Duration   // the time between two runs that write different names
	zones   []time.Duration // the time zones that the job uses in names
	spared  map[string]bool // the paths that are neither backups nor dated, such as a log

	run       attempt     // the last good run
	pruned    bool        // among old backups, the job removed some in each place
	newest    []datedFile // the files of the last good run
	revisions []int64     // the revisions of that run's backups
	now       time.Time   // the reference time for the ages in the last scene
}

// newHistory begins with the files of a good run. A job without a schedule counts as daily.
func (j *Job) newHistory(a attempt) *history {
	h := &history{catalog: j.catalog, step: datedname.Day, spared: map[string]bool{}}
	if s := j.record.Schedule; s != nil {
		h.step = max(s.Interval, time.Minute)
	}
	if h.step > datedname.Day {
		h.step = h.step.Truncate(datedname.Day) // without a timer's random delay
	}

	h.every = h.step

	h.adopt(a)
	for _, d := range h.newest {
		if d.isDatedBackup() {
			h.step = max(h.step, d.name.Resolution())
			h.zones = append(h.zones, d.name.Zone)
		}
	}
	h.zones = slices.Compact(h.zones)

	for _, f := range j.catalog.files {
		mayBeBackup := f.isUsable() || longNumber.MatchString(f.relativePath())
		h.spared[f.path] = !mayBeBackup || strings.Contains(f.path, "/member/") // the recovery may have put etcd's data here
	}
	return h
}

// adopt makes a run the last good one. A backup with a fixed name stays, because the run may have written the same bytes to it.
func (h *history) adopt(a attempt) {
	h.run = a
	h.newest = slices.DeleteFunc(h.newest, func(d datedFile) bool { return d.name.IsDated() || !slices.Contains(h.catalog.files, d.file) })
	for _, f := range a.written {
		name := datedname.Find(f.relativePath(), a.started, a.started.Add(a.took), h.zones...)
		if name.IsDated() || slices.Contains(a.fresh, f) {
			h.newest = append(h.newest, datedFile{f, name})
		}
	}
	h.revisions = nil
	for _, f := range a.fresh {
		h.revisions = append(h.revisions, f.content.revision)
	}
}

// datedBackups returns the backups of the last good run for which the drill can make up older names.
func (h *history) datedBackups() []datedFile {
	return slices.DeleteFunc(slices.Clone(h.newest), func(d datedFile) bool { return !d.isDatedBackup() })
}

// mayCollide reports whether a run within the next seconds may write to the dated name of the last good run's backup.
func (h *history) mayCollide() bool {
	return slices.ContainsFunc(h.datedBackups(), func(d datedFile) bool { return d.name.Resolution() > time.Second })
}

// copies returns the files that hold the newest backup now, under any name.
func (h *history) copies() []file {
	return slices.DeleteFunc(h.catalog.usable(), func(f file) bool { return !slices.Contains(h.revisions, f.content.revision) })
}

// follow finds the newest backup after a failed run, and reports whether that run has renamed or packed it.
func (h *history) follow(s scene) (moved bool) {
	h.spareOverwritten()

	known := len(h.newest)
	h.newest = slices.DeleteFunc(h.newest, func(d datedFile) bool { return !slices.Contains(h.catalog.files, d.file) })
	lost := len(h.newest) < known
	for _, f := range h.copies() {
		if !h.isNewest(f) {
			h.newest = append(h.newest, datedFile{f, datedname.Find(f.relativePath(), h.timeOf(s.age), h.timeOf(s.age), h.zones...)})
			moved = lost
		}
	}
	return moved
}

// spareOverwritten keeps each unusable file that a failed run has left under the fixed name of the newest backup. The next run
// may rotate it over the last good copy.
func (h *history) spareOverwritten() {
	for _, f := range h.catalog.files {
		hadPath := func(d datedFile) bool { return d.file.path == f.path && !d.name.IsDated() }
		if !f.isUsable() && slices.ContainsFunc(h.newest, hadPath) {
			h.spared[f.path] = true
		}
	}
}

func (h *history) isNewest(f file) bool {
	return slices.ContainsFunc(h.newest, func(d datedFile) bool { return d.file == f })
}

func (h *history) timeOf(age int) time.Time { return h.now.Add(-time.Duration(age) * h.step) }

// oldest returns longAgo as a number of steps.
func (h *history) oldest() int { return int(longAgo/h.step) + 1 }

// ages returns the ages of the simulated past runs for a place: first consecutive, then at growing intervals.
func (h *history) ages(p place) (ages []int) {
	runs := runsInDirectory
	switch {
	case harness.InS3(p.location):
		runs = runsInBucket
	case p.host == "":
		runs = runsOnVolume
	}
	const maxSpan = 10 * 365 * datedname.Day // so that a Unix time keeps its ten digits
	runs = min(runs, int(maxSpan/h.step))

	for age := 1; age <= runs; age++ {
		ages = append(ages, age)
	}
	for age := max(runs, 1); age < h.oldest(); {
		age = min(3*age, h.oldest())
		ages = append(ages, age)
	}
	return ages
}

// amongOldBackups returns the scene in which each place has all its simulated past runs.
func (h *history) amongOldBackups() scene {
	full := scene{age: 1, older: map[place][]int{}}
	for _, d := range h.datedBackups() {
		full.older[d.file.place()] = h.ages(d.file.place())
	}
	return full
}

// has reports whether a place still has the file of an age.
func (h *history) has(p place, name datedname.Name, age int) bool {
	want := name.At(h.timeOf(age))
	return slices.ContainsFunc(h.catalog.files, func(f file) bool { return f.place() == p && f.relativePath() == want })
}

// isFromScene reports whether a file is an old backup of a scene, which the job may have copied, moved or packed. Its name may
// have today's date, and the newest has the current revision, so it would otherwise count as the work of the last run.
func (h *history) isFromScene(f file, s scene) bool {
	for _, d := range h.datedBackups() {
		hasName := func(age int) bool { return strings.Contains(f.relativePath(), d.name.At(h.timeOf(age))) }
		if hasName(s.age) || slices.ContainsFunc(s.older[d.file.place()], hasName) {
			return true
		}
	}
	return false
}

// arrange replaces the job's files by those of a scene.
func (h *history) arrange(ctx context.Context, s scene) error {
	h.now = time.Now()
	changes := map[place]backupfiles.Changes{}
	for _, f := range h.catalog.files {
		if _, known := changes[f.place()]; !known {
			changes[f.place()] = h.changesIn(f.place(), s)
		}
	}
	for p, c := range changes {
		err := h.catalog.onEachMachine(ctx, p, func(machine harness.Host) error { return backupfiles.Rearrange(ctx, machine, p.location, c) })
		if err != nil {
			return err
		}
	}
	if err := h.catalog.scan(ctx); err != nil {
		return err
	}

	for i, d := range h.newest {
		moved := d.name.At(h.timeOf(s.age))
		for _, f := range h.catalog.files {
			if f.place() == d.file.place() && f.relativePath() == moved {
				h.newest[i].file = f
			}
		}
	}
	return nil
}

// changesIn returns the changes that give a place the files of a scene.
func (h *history) changesIn(p place, s scene) backupfiles.Changes {
	c := backupfiles.Changes{Add: map[string]backupfiles.Entry{}}
	addDirs := func(name datedname.Name, t time.Time) {
		for _, dir := range name.DirsAt(t) {
			if t.After(c.Add[dir].Modified) {
				c.Add[dir] = backupfiles.Entry{Modified: t}
			}
		}
	}
	taken := h.timeOf(s.age)
	add := func(name datedname.Name, age int, content string) {
		if t := h.timeOf(age); name.At(t) != name.At(taken) {
			c.Add[name.At(t)] = backupfiles.Entry{Content: content, Modified: t}
			addDirs(name, t)
		}
	}

	for _, d := range h.newest {
		if d.file.place() != p {
			continue
		}
		c.Move = append(c.Move, backupfiles.Move{From: d.file.relativePath(), To: d.name.At(taken), Modified: taken})
		addDirs(d.name, taken)
		for _, age := range s.older[p] {
			add(d.name, age, placeholderText)
		}
	}
	for _, d := range s.debris {
		for _, age := range h.ages(p) {
			if d.place == p && age < s.age {
				add(d.name, age, d.content)
			}
		}
	}

	// No other file may look newer than the newest backup, or a sound job would prefer it.
	for _, f := range h.catalog.files {
		name := f.relativePath()
		if f.place() != p || h.isNewest(f) {
			continue
		}
		if h.spared[f.path] || h.catalog.given[f.path] {
			c.Move = append(c.Move, backupfiles.Move{From: name, To: name, Modified: taken.Add(-time.Second)})
		} else {
			c.Remove = append(c.Remove, name)
		}
	}
	return c
}
