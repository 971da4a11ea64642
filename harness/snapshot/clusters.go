package snapshot

import (
	"context"
	"fmt"
	"path"
	"slices"
	"time"
)

const (
	maxCompared = 8                // the most backups that are read to detect other clusters
	maxTries    = 3                // the most files of a series that are read to identify its cluster
	runWindow   = 10 * time.Minute // the time in which one run of a job may back up several clusters
)

func newestFew(files []*backup) []*backup { return files[:min(maxTries, len(files))] }

// firstReadable returns the first of these files that can be read, or nil.
func firstReadable(ctx context.Context, files []*backup) *backup {
	if i := slices.IndexFunc(newestFew(files), func(b *backup) bool { return b.read(ctx) }); i >= 0 {
		return files[i]
	}
	return nil
}

// ofMember returns the files of the newest series (see backup) whose cluster has the given member, plus the unreadable backups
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
		// Two clusters may share a series, so skip newer backups that lack the member. Keep those that are more than half a day
		// newer, because they show that the job has switched to the other cluster.
		return b == own || b.facts == nil || b.modified.Sub(own.modified) > day/2
	})
}

// otherClusters describes the backups that belong, or may belong, to a different cluster than the backup own. It reads one
// backup of each other series. It also reads the files in own's series that were written at about the same time, because the
// names of two clusters may differ only in a number.
func (c *choice) otherClusters(ctx context.Context, own *backup) (others []string) {
	compared := 0
	for _, b := range c.files {
		leadsSeries := b.series != own.series && b == c.series[b.series][0]
		sameTime := b.timeApart(own) < runWindow && b.dated.Sub(own.dated).Abs() < runWindow
		sameRun := b.series == own.series && b != own && sameTime
		if !leadsSeries && !sameRun {
			continue
		}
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
		isPredecessor := ended && sameLineage(sample, own)
		if !sameCluster(sample, own) && !isPredecessor {
			others = append(others, sample.name+" (members: "+Names(sample.facts.Members)+")")
		}
	}
	return others
}

// sameCluster reports whether two backups have both a member ID and a member name in common. Either alone can repeat between
// clusters, because etcd derives IDs from peer URLs. A backup without members matches any cluster.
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

func sameFolder(a, b *backup) bool { return path.Dir(a.series) == path.Dir(b.series) }

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}
