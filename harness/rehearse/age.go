package rehearse

import (
	"context"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// choiceSeen describes the other files that were found while the backup was selected.
type choiceSeen struct {
	others []string         // backups of other clusters at the location
	copyOf string           // the last file of a cluster of which this one may be a copy
	deltas []string         // damaged deltas, and gaps between them
	newest *snapshot.Newest // nil means the newest backup is the one that is restored

	unidentified []string // newer files that were skipped, and may be backups
}

// checkChoice records the other files at the snapshot's location, and verifies the deltas among them.
func (r *rehearsal) checkChoice(ctx context.Context, source *snapshot.Source) (err error) {
	for _, note := range source.Notes {
		r.note("%s", escaped(note))
	}
	r.seen.choice.others = source.OtherClusters
	r.seen.choice.copyOf = source.CopyOf
	r.seen.choice.newest = source.Newest
	r.seen.choice.unidentified = source.Unidentified

	r.report.Source.Deltas = source.Deltas
	if source.Deltas > 0 {
		r.note("Gardener wrote %s after the snapshot; deltas are checked for damage, but not applied, and do not count for --max-age",
			words.Count(source.Deltas, "delta"))
	}
	r.seen.choice.deltas, err = source.VerifyDeltas(ctx)
	return err
}

func (r *rehearsal) choicePromises(promise promiseFunc) {
	unread, _, _, _ := r.obstacles()
	isAmbiguous := len(r.seen.choice.others) > 0 && len(r.o.Prefixes) == 0
	if r.o.Member != "" || isAmbiguous {
		promise("right-cluster", "The snapshot belongs to the expected cluster.", unread, r.rightCluster)
	}
	if r.seen.choice.copyOf != "" {
		promise("not-a-copy", "The snapshot does not belong to a copy of the cluster.", unread, r.notACopy)
	}
	if len(r.seen.choice.unidentified) > 0 && !r.o.SkipUnidentified {
		promise("newer-files-identified", "Every skipped file that is newer than the newest backup is known not to be a backup.", unread, r.newerFilesIdentified)
	}
	if r.report.Source.Deltas > 0 {
		promise("deltas-whole", "Gardener's deltas after the snapshot are intact, and no revision is missing.", "", r.deltasWhole)
	}
	if r.o.MaxAge > 0 {
		promise("young-enough", "The newest backup was modified within --max-age. If it contains Kubernetes Leases, one was also renewed within that time.",
			"", r.youngEnough)
	}
}

func (r *rehearsal) rightCluster() harness.Result {
	members := r.report.Snapshot.TakenOf
	if r.o.Member == "" {
		return result(harness.Inconclusive, "this location may contain backups of several clusters (also found: %s); "+
			"select a cluster by its directory or prefix, --expect-member or --expect-key", escaped(snapshot.Names(r.seen.choice.others)))
	}
	return result(heldIf(slices.Contains(members, r.o.Member)), "its members are [%s], and %s is expected", escaped(words.And(members)), escaped(r.o.Member))
}

func (r *rehearsal) notACopy() harness.Result {
	return result(harness.Inconclusive, "the snapshot may be of a copy, because an older cluster with the same members was backed up at the same time, "+
		"until it wrote %s; check production's backup job, stop the copy's job, and move the copy's files away, "+
		"including the hidden ones", escaped(r.seen.choice.copyOf))
}

func (r *rehearsal) newerFilesIdentified() harness.Result {
	files := r.seen.choice.unidentified
	return result(harness.Inconclusive, "%s could not be identified, so the newest backup may have been skipped: %s; wait for running uploads, "+
		"move other files away, or select the backups with a prefix: 'PATH*'",
		words.Count(len(files), "newer file"), escaped(snapshot.Names(files)))
}

func (r *rehearsal) deltasWhole() harness.Result {
	problems := r.seen.choice.deltas
	deltas := words.Count(r.report.Source.Deltas, "delta")
	if len(problems) > 0 {
		return result(harness.Violated, "a restore cannot apply the %s: %s", deltas, escaped(snapshot.Names(problems)))
	}
	return result(harness.Held, "%s without damage or gap; deltas were not applied", deltas)
}

func (r *rehearsal) youngEnough() harness.Result {
	file := "the file"
	taken := r.report.Source.Taken
	var renewed *time.Time
	if newest := r.seen.choice.newest; newest != nil {
		file = "the newest backup"
		taken = newest.Taken
		renewed = newest.Renewed
	} else if r.report.Snapshot != nil {
		renewed = r.report.Snapshot.Renewed
	}
	if taken == nil {
		return result(harness.Inconclusive, "the file's modification time is unknown")
	}

	found := r.withinMaxAge(file+" was last modified", *taken)
	if renewed == nil && r.report.Snapshot != nil {
		found.Detail += "; the age of its content is unknown, because it has no readable Kubernetes Lease"
	}
	if renewed == nil || found.Verdict != harness.Held {
		return found
	}
	return r.withinMaxAge("the Kubernetes Leases in "+file+" were last renewed", *renewed)
}

func (r *rehearsal) withinMaxAge(event string, at time.Time) harness.Result {
	age := r.report.Started.Sub(at)
	stamp := at.UTC().Format(time.RFC3339)
	if age < -dataset.ClockSkew {
		return result(harness.Inconclusive, "%s at %s, which is in the future: check for clock skew", event, stamp)
	}
	return result(heldIf(age <= r.o.MaxAge), "%s %s ago, at %s; the limit is %s", event, words.Roughly(max(age, 0)), stamp, r.o.MaxAge)
}
