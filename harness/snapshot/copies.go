package snapshot

import "context"

// This file tells a recovery from a copy for practice, among the archives of the starter job. Both keep the members' names and
// get a new cluster ID. They differ only in whether the original goes on.

// examineOriginal looks among these files for the cluster from which that of own was restored. It returns the name of that
// cluster's last archive if own may belong to a copy, because both clusters were backed up at the same time. If the original's
// archives end before those of own begin, the destination cannot show whether the original still runs, so it notes the assumption.
func (c *choice) examineOriginal(ctx context.Context, files []*backup, own *backup) (lastOfOriginal string) {
	if own.cluster == "" || !own.read(ctx) {
		return ""
	}
	began := c.firstOfCluster(own).modified
	seen := map[string]bool{}
	for _, last := range files {
		if last.cluster == "" || seen[last.cluster] {
			continue
		}
		seen[last.cluster] = true
		if !sameFolder(last, own) || !c.firstOfCluster(last).modified.Before(began) {
			continue
		}
		sample := firstReadable(ctx, filter(files, func(b *backup) bool { return b.cluster == last.cluster }))
		if sample == nil || !sameLineage(sample, own) {
			continue
		}

		if last.modified.After(began) {
			return last.name
		}
		c.note("assumed that a recovery has replaced the cluster whose backups end with %s; if that cluster still runs, "+
			"its job has stopped, and this is a backup of a copy: `firedrill cluster diff` checks the job on the nodes", last.name)
		return ""
	}
	return ""
}

// firstOfCluster returns the oldest archive that has the cluster ID of b, from any host.
func (c *choice) firstOfCluster(b *backup) *backup {
	first := b
	for _, series := range c.series {
		if oldest := series[len(series)-1]; oldest.cluster == b.cluster && oldest.modified.Before(first.modified) {
			first = oldest
		}
	}
	return first
}
