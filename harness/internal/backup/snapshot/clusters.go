package snapshot

import (
	"context"
	"fmt"
	"path"
	"slices"
	"time"
)

// This file separates the backups of one cluster from those of other clusters at the same location. It groups the files into
// series: files whose names differ only in a date or counter, such as prod-1.db and prod-2.db.

const (
	maxCompared = 8                // the most backups that are read to detect other clusters
	maxTries    = 3                // the most files of a series that are read to identify its cluster
	runWindow   = 10 * time.Minute // the time in which one run of a job may back up several clusters

	// minBump is half of the billion revisions by which etcd's guide to disaster recovery bumps a restored cluster. An ordinary
	// compaction of a busier cluster is not that far ahead.
	minBump = 500_000_000
)

func newestFew(files []*backup) []*backup { return files[:min(maxTries, len(files))] }

// firstReadable returns the first of these files that can be read, or nil.
func firstReadable(ctx context.Context, files []*backup) *backup {
	if i := slices.IndexFunc(newestFew(files), func(b *backup) bool { return b.read(ctx) }); i >= 0 {
		return files[i]
	}
	return nil
}

// ofMember returns the files of the newest series whose cluster has the given member, plus the unreadable backups
// that may belong to that cluster.
func (c *choice) ofMember(ctx context.Context, member string) []*backup {
	i := slices.IndexFunc(c.files, func(b *backup) bool {
		return slices.Contains(newestFew(c.series[b.series]), b) && b.read(ctx) && slices.Contains(b.facts.Members, member)
	})
	unidentified := func(b *backup) bool { return b.problem != nil && firstReadable(ctx, c.series[b.series]) == nil }
	if i < 0 {
		return filter(c.files, func(b *backup) bool { return b.known == isBackup && (b.isInaccessible() || unidentified(b)) })
	}

	own := c.files[i]
	return filter(c.files, func(b *backup) bool {
		if b.series != own.series {
			return sameFolder(b, own) && unidentified(b)
		}
		// Two clusters may share a series. The search above stopped at own, so any other backup whose members it has read
		// belongs to another cluster. Such a backup is kept only if it is so much newer that the job must have switched clusters.
		membersUnknown := b.facts == nil
		jobSwitchedCluster := b.modified.Sub(own.modified) > day/2
		return b == own || membersUnknown || jobSwitchedCluster
	})
}

// otherClusters describes the backups that belong, or may belong, to a different cluster than the backup own. It reads one
// backup of each other series. It also reads the files in own's series that were written at about the same time, because the
// names of two clusters may differ only in a number. Of the series with the same cluster ID it reads only the newest, because each
// recovery leaves one for each host.
func (c *choice) otherClusters(ctx context.Context, own *backup) (others []string) {
	compared := 0
	identified := map[string]bool{own.cluster: true}
	for _, b := range c.files {
		leadsSeries := b.series != own.series && b == c.series[b.series][0]
		sameTime := b.timeApart(own) < runWindow && b.dated.Sub(own.dated).Abs() < runWindow
		sameRun := b.series == own.series && b != own && sameTime
		if (!leadsSeries && !sameRun) || (b.cluster != "" && identified[b.cluster]) {
			continue
		}
		// Skip companion files, such as checksums and logs. A large .json or .txt file may be an encoded backup.
		metadata := b.namedAsCompanion() && (!b.namedAsText() || b.bytes < minDatabase)
		if metadata || unfinished.MatchString(b.name) {
			continue
		}

		group := []*backup{b}
		if leadsSeries {
			group = c.series[b.series]
		}
		hasBackup := slices.ContainsFunc(newestFew(group), func(b *backup) bool { return b.role(ctx) == isBackup })
		canCompare := hasBackup && own.read(ctx)
		if !canCompare {
			continue
		}
		compared++
		if compared > maxCompared {
			return append(others, fmt.Sprintf("%s (not read: the search ended after %d backups)", b.name, maxCompared))
		}

		sample := firstReadable(ctx, group)
		ended := b.timeApart(own) > day
		if sample == nil {
			retired := ended && (sameFolder(b, own) || b.archived != "") // the job has changed its names, or its storage
			if !retired {
				others = append(others, b.name+" (it cannot be read)")
			}
			continue
		}
		identified[b.cluster] = true
		isPredecessor := (ended && sameLineage(sample, own)) || c.precedesRestore(sample, own)
		if !sameCluster(sample, own) && !isPredecessor {
			others = append(others, sample.name+" (members: "+Names(sample.facts.Members)+")")
		}
	}
	return others
}

// sameCluster reports whether two backups have both a member ID and a member name in common. Different clusters can have the
// same names, or the same IDs, which etcd derives from peer URLs. A backup without members matches any cluster.
func sameCluster(a, b *backup) bool {
	unknown := len(a.facts.Members) == 0 || len(b.facts.Members) == 0
	return unknown || (overlap(a.facts.MemberIDs, b.facts.MemberIDs) && overlap(a.facts.Members, b.facts.Members))
}

// sameLineage reports whether one cluster may have become the other: by a restore, which changes the IDs of its members,
// or by replacing all its nodes.
func sameLineage(a, b *backup) bool {
	sameKubernetes := a.facts.LeaseUID != "" && a.facts.LeaseUID == b.facts.LeaseUID
	return sameCluster(a, b) || overlap(a.facts.Members, b.facts.Members) || sameKubernetes
}

// precedesRestore reports whether a backup is from before a restore that led to the cluster of own. Such a restore keeps the names
// and the peer URLs, bumps the revision, and marks all earlier ones as compacted. So does a copy for practice, but then the
// original's series goes on after the copy's has begun. An archive of the starter job needs no bump, because its name shows the
// new cluster ID.
func (c *choice) precedesRestore(b, own *backup) bool {
	sameHosts := overlap(b.facts.Members, own.facts.Members) && overlap(b.facts.PeerURLs, own.facts.PeerURLs)
	if b.cluster != "" && own.cluster != "" {
		return sameHosts && sameFolder(b, own) && b.dated.Before(c.beginningOf(own.cluster))
	}

	first := own
	if b.series != own.series {
		first = slices.MinFunc(c.series[own.series], func(x, y *backup) int { return x.modified.Compare(y.modified) })
	}
	return sameHosts && b.modified.Before(first.modified) && own.facts.Compacted-b.facts.Revision > minBump
}

func sameFolder(a, b *backup) bool { return path.Dir(a.series) == path.Dir(b.series) }

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}
