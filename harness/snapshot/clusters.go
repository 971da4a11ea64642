package snapshot

import (
	"context"
	"path"
	"slices"
)

const (
	mostSeries = 8 // that are read to notice another cluster
	mostTries  = 3 // files of a series that are read to learn its cluster
)

// witness returns the newest file of a series that can be read, or nil.
func witness(ctx context.Context, files []*backup, series string) *backup {
	files = where(files, func(b *backup) bool { return b.series == series })
	if i := slices.IndexFunc(files[:min(mostTries, len(files))], func(b *backup) bool { return b.read(ctx) }); i >= 0 {
		return files[i]
	}
	return nil
}

// ofMember returns the newest series with this member, and newer backups beside it whose cluster is not known. If there
// is none, it returns all such backups.
func ofMember(ctx context.Context, files []*backup, member string) []*backup {
	tries := map[string]int{}
	for _, own := range files {
		if tries[own.series]++; tries[own.series] <= mostTries && own.read(ctx) && slices.Contains(own.facts.Members, member) {
			return where(files, func(b *backup) bool {
				return b == own || b.series == own.series && b.facts == nil || b.problem != nil && path.Dir(b.series) == path.Dir(own.series) && witness(ctx, files, b.series) == nil
			})
		}
	}
	return where(files, func(b *backup) bool {
		return b.known == isBackup && b.problem != nil && (b.unreached() || witness(ctx, files, b.series) == nil)
	})
}

// otherClusters describes the newest backups of the series that are not of the cluster of own, or may not be.
func otherClusters(ctx context.Context, own *backup, files []*backup) (others []string) {
	seen, read := map[string]bool{own.series: true}, 0
	for _, b := range files {
		if seen[b.series] || read == mostSeries || companion.MatchString(b.name) {
			continue
		}
		if seen[b.series] = true; b.role(ctx) != isBackup || !own.read(ctx) {
			continue
		}
		read++
		// A restore can change the IDs of members, so their names count for a series that has ended.
		w, ended := witness(ctx, files, b.series), b.apart(own) > day
		if w == nil && (!ended || path.Dir(b.series) != path.Dir(own.series) && b.archived == "") {
			others = append(others, b.name+" (it cannot be read)")
		} else if w != nil && !sameCluster(w, own) && (!ended || !share(w.facts.Members, own.facts.Members)) {
			others = append(others, b.name+" (members: "+Names(w.facts.Members)+")")
		}
	}
	return others
}

// sameCluster compares the IDs of members, because the members of many clusters have the same names.
func sameCluster(a, b *backup) bool {
	return len(a.facts.MemberIDs) == 0 || len(b.facts.MemberIDs) == 0 || share(a.facts.MemberIDs, b.facts.MemberIDs)
}

func share(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}
