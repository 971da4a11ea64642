package snapshot

import (
	"context"
	"path"
	"slices"
	"strings"
	"time"
)

// This file tells a recovery from a copy for practice, among the archives of the starter job. Both keep the members' names. They
// differ only in whether the original goes on.

// findOriginal returns the last file of an older cluster or machine that was still backed up after that of own had begun, or "".
// Then own may belong to a copy. files has the archives of all clusters.
func (c *choice) findOriginal(ctx context.Context, files []*backup, own *backup) string {
	if own.cluster == "" || !own.read(ctx) {
		return ""
	}
	if name := c.findOriginalMachine(ctx, own); name != "" {
		return name
	}

	last := c.lastBeforeRestore(ctx, files, own)
	if last == nil {
		return ""
	}
	if last.dated.After(c.beginningOf(own.cluster)) {
		return last.name
	}
	c.noteReplacement("cluster", last.name)
	return ""
}

// findOriginalMachine is findOriginal for a copy that has kept the cluster ID. Then own's host has several histories.
func (c *choice) findOriginalMachine(ctx context.Context, own *backup) string {
	var histories []history
	for _, h := range c.histories {
		if h.cluster == own.cluster && strings.HasSuffix(own.name, "-"+path.Base(h.cluster)+"-"+h.host+".tar.age") {
			histories = append(histories, h)
		}
	}
	if len(histories) < 2 {
		return ""
	}
	for i := range histories {
		histories[i].readLastRun(ctx)
	}
	slices.SortFunc(histories, func(a, b history) int { return b.last.Compare(a.last) })

	writer := histories[0]
	for _, h := range histories {
		if !h.first.Before(writer.first) {
			continue
		}
		if h.last.After(writer.first) {
			return h.name
		}
		c.noteReplacement("machine", h.name)
		break
	}
	return ""
}

// noteReplacement states an assumption, because the destination cannot show whether something still runs without backups.
func (c *choice) noteReplacement(subject, lastFile string) {
	c.note("assumed that a recovery has replaced the %s whose last file is %s; if it still runs, its job has stopped, "+
		"and this is a backup of a copy: `firedrill cluster diff` checks the job on the nodes", subject, lastFile)
}

// lastBeforeRestore returns the newest archive of an older cluster from which that of own may have been restored, or nil.
func (c *choice) lastBeforeRestore(ctx context.Context, files []*backup, own *backup) *backup {
	began := c.beginningOf(own.cluster)
	seen := map[string]bool{"": true}
	for _, b := range files {
		if seen[b.cluster] {
			continue
		}
		seen[b.cluster] = true
		if !sameFolder(b, own) || !c.beginningOf(b.cluster).Before(began) {
			continue
		}
		archives := filter(files, func(f *backup) bool { return f.cluster == b.cluster })
		if sample := firstReadable(ctx, archives); sample != nil && sameLineage(sample, own) {
			return slices.MaxFunc(archives, func(x, y *backup) int { return x.dated.Compare(y.dated) })
		}
	}
	return nil
}

// beginningOf returns the time of the first backup of a cluster that has archives.
func (c *choice) beginningOf(cluster string) time.Time {
	var times []time.Time
	for _, h := range c.histories {
		if h.cluster == cluster {
			times = append(times, h.first)
		}
	}
	for _, series := range c.series {
		for _, b := range series {
			if b.cluster == cluster {
				times = append(times, b.dated)
			}
		}
	}
	return slices.MinFunc(times, time.Time.Compare)
}
