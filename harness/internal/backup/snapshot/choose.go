package snapshot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	maxRivals       = 32          // the most files without a date that are read to find the newest
	copyWindow      = time.Minute // files that were modified within this time may have been copied together, in any order
	maxBytesForNote = 64 << 20    // the largest file that is read only to write a note
	day             = 24 * time.Hour
	maxZoneOffset   = 14 * time.Hour // the largest offset of a time zone from UTC
)

// choice holds the files to choose from, the last modified first, and the notes for the user.
type choice struct {
	files  []*backup
	series map[string][]*backup
	notes  []string

	uploads   []*backup // files that were skipped, because they may be incomplete
	histories []history
}

func (c *choice) note(format string, args ...any) {
	c.notes = append(c.notes, fmt.Sprintf(format, args...))
}

// chooseFrom returns the backup that the query selects, following the rules in the package comment. If there is no
// backup, the error is a *None. place names the folder in errors.
func chooseFrom(ctx context.Context, place string, all []candidate, q Query) (*Source, error) {
	parts := partsOfUploads(all)
	histories := historiesAmong(all)
	all = slices.DeleteFunc(all, func(c candidate) bool { return unwanted.MatchString(c.name) })
	files, deltas := sortCandidates(all, q.Unpacking)
	c := &choice{files: files, series: map[string][]*backup{}, uploads: parts, histories: histories}
	for _, b := range files {
		c.series[b.series] = append(c.series[b.series], b)
	}
	for _, series := range c.series {
		largest := slices.MaxFunc(series, func(a, b *backup) int { return cmp.Compare(a.bytes, b.bytes) })
		for _, b := range series {
			b.largest = largest
		}
	}

	c.skipRunningUploads(ctx)
	if q.Member != "" {
		c.files = c.ofMember(ctx, q.Member)
		place = place + " has the member " + q.Member
	}
	last, passedOver := firstBackup(ctx, c.files)
	if last == nil {
		return nil, noneIn(place, passedOver)
	}

	newest := c.newest(ctx, last)
	c.compareWithPrevious(ctx, newest)
	taken := newest
	if q.Random && newest.read(ctx) {
		online := filter(c.files, func(b *backup) bool { return b.archived == "" })
		if n := len(c.files) - len(online); n > 0 {
			c.note("the random selection skipped %s", words.Count(n, "archived file"))
		}
		rand.Shuffle(len(online), func(i, j int) { online[i], online[j] = online[j], online[i] })
		taken, _ = firstBackup(ctx, online)
	}

	others := c.otherClusters(ctx, newest)
	if len(others) > 0 {
		c.note("these backups may belong to other clusters and are not tested: %s", Names(others))
	}
	copyOf := c.findOriginal(ctx, files, newest)
	if taken.isInaccessible() || ctx.Err() != nil {
		return nil, hint.Default(fmt.Errorf("read %s in %s: %w", taken.name, place, cmp.Or(context.Cause(ctx), taken.problem)), hintUnreadable)
	}

	s, err := taken.source()
	if err != nil {
		return nil, err
	}
	s.Object = taken.name
	s.others = filter(c.files, func(b *backup) bool { return b != taken })
	s.allDeltas = deltas
	s.Among = len(all)
	s.PassedOver = passedOver
	s.OtherClusters = others
	s.CopyOf = copyOf
	s.Notes = c.notes
	s.Unidentified = c.unidentifiedAfter(ctx, newest, slices.Concat(files, parts))
	if taken == newest {
		s.deltas = deltasAfter(newest, deltas)
	} else {
		s.Newest = &Newest{Taken: &newest.modified, Renewed: newest.facts.Renewed}
	}
	s.Deltas = len(s.deltas)
	return s, nil
}

// uploadPause is the longest time for which a running upload is expected to write nothing.
const uploadPause = 10 * time.Minute

// skipRunningUploads leaves out the temporary files of uploads that may still be running, unless there is no other backup. An
// older temporary file stays, because it shows that the upload failed.
func (c *choice) skipRunningUploads(ctx context.Context) {
	var names []string
	var uploads []*backup
	var others []*backup
	for _, b := range c.files {
		if unfinished.MatchString(b.name) && time.Since(b.modified).Abs() < uploadPause {
			names = append(names, b.name)
			uploads = append(uploads, b)
		} else {
			others = append(others, b)
		}
	}
	if len(uploads) == 0 {
		return
	}

	if first, _ := firstBackup(ctx, others); first != nil {
		c.files = others
		c.uploads = slices.Concat(c.uploads, uploads)
		c.note("skipped an upload that may still be running: %s", Names(names))
	}
}

const hintUnreadable = "the newest backup may be at that path: grant this user read permission, or select backups by prefix: 'PATH*'"

// dataDirectory matches the files of a member's data directory, and captures its parent folder. Kubespray copies a data
// directory next to each snapshot. If no snapshot was taken, the database in that copy may be the only backup.
var dataDirectory = lazyregexp.New(`^(.*/)?member/(snap|wal)/`)

// sortCandidates returns the files that may be backups, the last modified first, and Gardener's deltas.
func sortCandidates(all []candidate, u Unpacking) (files, deltas []*backup) {
	accompanied := map[string]bool{} // folders with a file that may be a snapshot
	for _, c := range all {
		if !dataDirectory.MatchString(c.name) && !companion.MatchString(c.name) {
			accompanied[c.name[:strings.LastIndex(c.name, "/")+1]] = true
		}
	}

	for _, c := range all {
		b := &backup{candidate: c, unpacking: u}
		if c.archived != "" {
			b.problem = hint.Add(fmt.Errorf("it is archived: %s", c.archived),
				"restore the object from archive storage, and exclude the newest backup from archiving")
		}

		in := dataDirectory.FindStringSubmatch(c.name)
		loneDatabase := in != nil && !accompanied[in[1]] && strings.HasSuffix(c.name, "/db")
		b.parseName()
		if b.delta {
			deltas = append(deltas, b)
		} else if in == nil || loneDatabase {
			files = append(files, b)
		}
	}

	slices.SortFunc(files, func(a, b *backup) int {
		return cmp.Or(b.modified.Compare(a.modified), b.dated.Compare(a.dated), strings.Compare(b.name, a.name))
	})
	return files, deltas
}

// firstBackup returns the first file that is a backup or a failed one, or nil, and the names of the files before it.
func firstBackup(ctx context.Context, files []*backup) (first *backup, passedOver []string) {
	i := slices.IndexFunc(files, func(b *backup) bool { return b.role(ctx) == isBackup })
	for j, b := range files {
		failed := j < i && b.known == isUnclear && b.series == files[i].series
		if j == i || failed {
			return b, passedOver
		}
		passedOver = append(passedOver, b.name)
	}
	return nil, passedOver
}

// newest compares the last modified backup with its rivals, which are the backups that may be newer although they were
// modified earlier. That happens because copying changes the times of files.
func (c *choice) newest(ctx context.Context, last *backup) *backup {
	rivals := filter(c.files, func(b *backup) bool { return b != last && b.dated.IsZero() && b.timeApart(last) < copyWindow })
	if len(rivals) > maxRivals {
		c.note("%d files without a date were modified within a minute of %s, and only %d were compared with it", len(rivals), last.name, maxRivals)
		rivals = rivals[:maxRivals]
	}
	rivals = filter(rivals, func(b *backup) bool { return b.role(ctx) == isBackup })

	later := filter(c.files, func(b *backup) bool { return b.dated.After(last.dated.Add(copyWindow)) })
	slices.SortStableFunc(later, func(a, b *backup) int { return b.dated.Compare(a.dated) })
	latest, _ := firstBackup(ctx, later)

	newest := last
	for _, b := range append(rivals, latest) {
		if b != nil && isNewerThan(ctx, b, newest) {
			newest = b
		}
	}

	if newest != last {
		c.note("names, times and content disagree: %s was modified last, but %s is treated as newer", last.name, newest.name)
	} else if latest != nil && !last.dated.IsZero() {
		c.note("names, times and content disagree: %s has the latest date in its name, but %s is treated as newer", latest.name, newest.name)
	}
	if late := newest.modified.Sub(cmp.Or(newest.dated, newest.modified)); late > day+maxZoneOffset || late < -maxZoneOffset {
		c.note("the date in the name %s differs from its modification date, %s", newest.name, newest.modified.UTC().Format(time.DateOnly))
	}
	return newest
}

// isNewerThan reports whether rival has newer content than b, although b was modified later. The renewal times of Kubernetes
// Leases take precedence over revisions, because a restore can lower a cluster's revision.
func isNewerThan(ctx context.Context, rival, b *backup) bool {
	rivalOpens := rival.read(ctx)
	opens := b.read(ctx)
	leasesAreComparable := rival.hasLeaseTime() && b.hasLeaseTime() && sameLineage(rival, b)

	switch {
	case !opens:
		return rival.takenAt().After(b.takenAt()) && rival.timeApart(b) < copyWindow
	case !rivalOpens:
		return !rival.takenAt().Before(b.takenAt())
	case leasesAreComparable && !rival.facts.Renewed.Equal(*b.facts.Renewed):
		return rival.facts.Renewed.After(*b.facts.Renewed)
	case sameCluster(rival, b) && rival.facts.Revision != b.facts.Revision:
		return rival.facts.Revision > b.facts.Revision
	}
	return rival.dated.After(b.takenAt())
}

// compareWithPrevious notes a change of cluster, or a revision that went back, since the previous backup of the series.
func (c *choice) compareWithPrevious(ctx context.Context, b *backup) {
	earlier := filter(c.series[b.series], func(e *backup) bool { return e.takenAt().Before(b.takenAt()) })
	if len(earlier) == 0 {
		return
	}
	previous := earlier[0]
	if max(previous.bytes, b.bytes) > maxBytesForNote {
		return
	}
	bothWereRead := b.read(ctx) && previous.read(ctx)
	if !bothWereRead {
		return
	}

	switch {
	case !sameLineage(b, previous):
		c.note("the cluster has changed: %s has the members %s, and the earlier %s has %s", b.name, Names(b.facts.Members), previous.name, Names(previous.facts.Members))
	case previous.facts.Revision > b.facts.Revision:
		c.note("revisions and dates disagree: %s has revision %d, but the earlier %s has %d; the cluster was restored, or a stale member was backed up",
			b.name, b.facts.Revision, previous.name, previous.facts.Revision)
	}
}

func filter(files []*backup, keep func(*backup) bool) []*backup {
	return slices.DeleteFunc(slices.Clone(files), func(b *backup) bool { return !keep(b) })
}

// None is the error of Locate for a location that holds no snapshot, for example because the backup job has died.
type None struct{ hinted error }

func (n *None) Error() string { return n.hinted.Error() }
func (n *None) Unwrap() error { return n.hinted }

func noneIn(place string, passedOver []string) error {
	what := "no backup in " + place
	if strings.Contains(place, "://") {
		what = "no backup under " + place
	}
	if len(passedOver) > 0 {
		what += "; files that are not snapshots: " + Names(passedOver)
	}
	return &None{hint.Add(errors.New(what), "check that the backup job is running, and where it writes its backups")}
}

// Names lists some of the names.
func Names(all []string) string { return words.Few(all, 5, len(all)) }

// IsNone reports whether the error says that a location could be listed, but holds no snapshot.
func IsNone(err error) bool { return errors.As(err, new(*None)) }
