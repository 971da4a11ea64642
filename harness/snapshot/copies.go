package snapshot

import (
	"context"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// This file tells a recovery from a copy for practice, among the archives of the starter job. Both keep the members' names. They
// differ only in whether the original goes on.

// starterHistory captures the folder, the cluster ID, the host and the time of the first backup in the name of a history file.
var starterHistory = lazyregexp.New(`^(.*/)?\.etcd-([0-9a-f]{16})-[0-9a-f]{12}-([^/]+)\.(\d{8}T\d{6}Z)\.history$`)

// history is the file that the starter job of one machine rewrites after each backup. Unlike the first archive, it is never pruned.
type history struct {
	name          string
	cluster, host string // the cluster has the form of backup.cluster
	first, last   time.Time
}

// historiesAmong returns the histories in the order of their last backups.
func historiesAmong(all []candidate) (histories []history) {
	for _, c := range all {
		found := starterHistory.FindStringSubmatch(c.name)
		if found == nil {
			continue
		}
		if first, err := time.Parse("20060102T150405Z", found[4]); err == nil {
			histories = append(histories, history{name: c.name, cluster: found[1] + found[2], host: found[3], first: first, last: c.modified})
		}
	}
	slices.SortFunc(histories, func(a, b history) int { return a.last.Compare(b.last) })
	return histories
}

// findOriginal returns the last file of an older cluster or machine that was still backed up after that of own had begun, or "".
// Then own may belong to a copy. files has the archives of all clusters.
func (c *choice) findOriginal(ctx context.Context, files []*backup, own *backup) string {
	if own.cluster == "" || !own.read(ctx) {
		return ""
	}
	if name := c.findOriginalMachine(own); name != "" {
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

// findOriginalMachine is findOriginal for a copy that has kept the cluster ID. It examines the machine that wrote last.
func (c *choice) findOriginalMachine(own *backup) string {
	histories := slices.DeleteFunc(slices.Clone(c.histories), func(h history) bool { return h.cluster != own.cluster })
	if len(histories) == 0 {
		return ""
	}
	writer := histories[len(histories)-1]
	for _, h := range slices.Backward(histories) {
		if h.host != writer.host || !h.first.Before(writer.first) {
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
