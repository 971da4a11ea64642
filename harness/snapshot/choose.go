package snapshot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

const (
	mostRivals = 32          // files that are read to find the newest of a copy
	oneCopy    = time.Minute // files that were modified within it may be of one copy, in any order
	cheap      = 64 << 20    // bytes of a file that is read only for a note
	day        = 24 * time.Hour
	zones      = 14 * time.Hour // the furthest from UTC
)

// chooseFrom returns the backup that the query asks for, by the table in README.md. The error is a None if there is no
// backup. place names the folder in errors.
func chooseFrom(ctx context.Context, place string, all []candidate, q Query) (*Source, error) {
	all = slices.DeleteFunc(all, func(c candidate) bool { return unwanted.MatchString(c.name) })
	files, deltas := sorted(all, q.Unpacking)
	if q.Member != "" {
		files, place = ofMember(ctx, files, q.Member), place+" has the member "+q.Member
	}
	last, passedOver := firstBackup(ctx, files)
	if last == nil {
		return nil, noneIn(place, passedOver)
	}
	newest, notes := newestOf(ctx, last, files)
	taken := newest
	if q.Random && newest.read(ctx) {
		online := where(files, func(b *backup) bool { return b.archived == "" })
		if n := len(files) - len(online); n > 0 {
			notes = append(notes, "the random pick passed over "+words.Count(n, "archived file"))
		}
		rand.Shuffle(len(online), func(i, j int) { online[i], online[j] = online[j], online[i] })
		taken, _ = firstBackup(ctx, online)
	}
	others := otherClusters(ctx, newest, files)
	if len(others) > 0 {
		notes = append(notes, "other clusters may have backups here, which are not tried: "+Names(others))
	}
	if taken.unreached() || ctx.Err() != nil {
		return nil, hint.Default(fmt.Errorf("read %s in %s: %w", taken.name, place, cmp.Or(context.Cause(ctx), taken.problem)), hintUnreadable)
	}
	s, err := taken.source()
	if err != nil {
		return nil, err
	}
	s.Object, s.Among, s.PassedOver, s.OtherClusters, s.Notes = taken.name, len(all), passedOver, others, notes
	if taken == newest {
		s.deltas = deltasAfter(newest, deltas)
	} else {
		s.Newest = &Newest{Taken: &newest.modified, Renewed: newest.facts.Renewed}
	}
	s.Deltas = len(s.deltas)
	return s, nil
}

const hintUnreadable = "a backup there may be the newest: let this user read it, or name the backups by a prefix: 'PATH*'"

// dataDirectory matches files of a member's data directory, and the folder that it is in. Kubespray copies one to each
// snapshot, and where no snapshot was taken, the database in it may be all that there is.
var dataDirectory = regexp.MustCompile(`^(.*/)?member/(snap|wal)/`)

// sorted returns the files that may be backups, the last modified first, and Gardener's deltas.
func sorted(all []candidate, u Unpacking) (files, deltas []*backup) {
	accompanied := map[string]bool{} // folders
	for _, c := range all {
		if !dataDirectory.MatchString(c.name) && !companion.MatchString(c.name) {
			accompanied[c.name[:strings.LastIndex(c.name, "/")+1]] = true
		}
	}
	for _, c := range all {
		b := &backup{candidate: c, unpacking: u}
		if c.archived != "" {
			b.problem = hint.Add(fmt.Errorf("it is archived: %s", c.archived), "restore it from the archive, and keep the newest backup out of it")
		}
		if b.readName(); b.delta {
			deltas = append(deltas, b)
		} else if in := dataDirectory.FindStringSubmatch(c.name); in == nil || !accompanied[in[1]] && strings.HasSuffix(c.name, "/db") {
			files = append(files, b)
		}
	}
	slices.SortFunc(files, func(a, b *backup) int {
		return cmp.Or(b.modified.Compare(a.modified), b.dated.Compare(a.dated), strings.Compare(b.name, a.name))
	})
	return files, deltas
}

// firstBackup returns the first file that is a backup or one that went wrong, or nil, and the names of those before it.
func firstBackup(ctx context.Context, files []*backup) (first *backup, passedOver []string) {
	i := slices.IndexFunc(files, func(b *backup) bool { return b.role(ctx) == isBackup })
	for j, b := range files {
		if j == i || j < i && b.known == isUnclear && b.series == files[i].series {
			return b, passedOver
		}
		passedOver = append(passedOver, b.name)
	}
	return nil, passedOver
}

// newestOf compares the backup that was modified last with those that may be of the same copy and have no date in their
// names, and with the one that has the latest date. The notes say where names, times and revisions disagree.
func newestOf(ctx context.Context, last *backup, files []*backup) (newest *backup, notes []string) {
	rivals := where(files, func(b *backup) bool { return b != last && b.dated.IsZero() && b.apart(last) < oneCopy })
	later := where(files, func(b *backup) bool { return b.dated.After(last.dated.Add(oneCopy)) })
	slices.SortStableFunc(later, func(a, b *backup) int { return b.dated.Compare(a.dated) })
	latest, _ := firstBackup(ctx, later)
	newest = last
	for _, b := range append(rivals[:min(mostRivals, len(rivals))], latest) {
		if b != nil && (b == latest || b.role(ctx) == isBackup) && newer(ctx, b, newest) {
			newest = b
		}
	}
	if newest != last {
		notes = append(notes, fmt.Sprintf("names, times and content disagree: %s was modified last, but %s is newer", last.name, newest.name))
	} else if latest != nil && !last.dated.IsZero() {
		notes = append(notes, fmt.Sprintf("names, times and content disagree: %s has the latest date in its name, but %s is newer", latest.name, newest.name))
	}
	if late := newest.modified.Sub(newest.when()); late > day+zones || late < -zones {
		notes = append(notes, fmt.Sprintf("the date in the name %s is not that of its last change, %s", newest.name, newest.modified.UTC().Format(time.DateOnly)))
	}
	earlier := where(files, func(b *backup) bool { return b.series == newest.series && b.when().Before(newest.when()) })
	if len(earlier) > 0 && max(earlier[0].bytes, newest.bytes) <= cheap && newest.read(ctx) && earlier[0].read(ctx) && earlier[0].facts.Revision > newest.facts.Revision {
		notes = append(notes, fmt.Sprintf("revisions and dates disagree: %s has revision %d, and the earlier %s has %d; the cluster was restored, or the job asked a stale member",
			newest.name, newest.facts.Revision, earlier[0].name, earlier[0].facts.Revision))
	}
	return newest, notes
}

// newer reports whether a rival is newer than a backup that was modified after it. Leases come before revisions, because
// a restored cluster can have a lower revision.
func newer(ctx context.Context, rival, b *backup) bool {
	byDate := rival.when().Compare(b.when())
	switch {
	case !b.read(ctx):
		return byDate > 0 && rival.apart(b) < oneCopy
	case !rival.read(ctx):
		return byDate >= 0
	case rival.leased() && b.leased() && !rival.facts.Renewed.Equal(*b.facts.Renewed):
		return rival.facts.Renewed.After(*b.facts.Renewed)
	case sameCluster(rival, b) && rival.facts.Revision != b.facts.Revision:
		return rival.facts.Revision > b.facts.Revision
	}
	return byDate > 0
}

func where(files []*backup, keep func(*backup) bool) []*backup {
	return slices.DeleteFunc(slices.Clone(files), func(b *backup) bool { return !keep(b) })
}

// None is returned by Locate for a place that holds no snapshot. A backup job that died leaves that.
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
	return &None{hint.Add(errors.New(what), "see whether the backup job runs, and where it writes")}
}

// Names lists some of the names.
func Names(all []string) string { return words.Few(all, 5, len(all)) }

// IsNone reports whether there is no snapshot at a place that could be looked into.
func IsNone(err error) bool {
	var none *None
	return errors.As(err, &none)
}
