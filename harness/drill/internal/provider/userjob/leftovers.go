package userjob

import (
	"context"
	"errors"
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
)

// entry is a symbolic link or an empty directory in one of the job's locations.
type entry struct {
	place   place
	machine harness.Host
	path    string
	target  string // "": it is a directory
}

// entries lists the links and the empty directories on the machines that are on.
func (c *catalog) entries(ctx context.Context) (all []entry, err error) {
	for _, location := range slices.DeleteFunc(slices.Clone(c.cluster.Job.Files), harness.InS3) {
		machines, err := c.machines(ctx, location)
		if err != nil {
			return nil, err
		}
		for _, h := range machines {
			p := place{location: location}
			if !c.cluster.Job.IsOnVolume(location) {
				p.host = h.Name()
			}
			found, err := entriesIn(ctx, h, p)
			if err != nil && !errors.Is(err, harness.ErrHostOff) && !errors.Is(err, harness.ErrHostGone) {
				return nil, err
			}
			all = append(all, found...)
		}
	}
	return all, nil
}

func entriesIn(ctx context.Context, h harness.Host, p place) (found []entry, err error) {
	links, err := backupfiles.Links(ctx, h, p.location)
	if err != nil {
		return nil, err
	}
	for name, target := range links {
		found = append(found, entry{p, h, path.Join(p.location, name), target})
	}
	dirs, err := backupfiles.EmptyDirs(ctx, h, p.location)
	for _, dir := range dirs {
		found = append(found, entry{p, h, path.Join(p.location, dir), ""})
	}
	return found, err
}

// findLeftovers returns the paths that an attempt has written in the places where it saved no backup, except for logs and for
// the backups that it has renamed. files and entries are from before the attempt.
func (j *Job) findLeftovers(ctx context.Context, a attempt, files []file, entries []entry) (paths []string, err error) {
	gotBackup := func(p place) bool { return slices.ContainsFunc(a.fresh, func(f file) bool { return f.place() == p }) }
	for _, f := range a.written {
		if !gotBackup(f.place()) && !f.isAmong(files) && path.Ext(f.path) != ".log" {
			paths = append(paths, f.path)
		}
	}

	now, err := j.catalog.entries(ctx)
	for _, e := range now {
		if gotBackup(e.place) || slices.Contains(entries, e) {
			continue
		}
		paths = append(paths, e.path)
		if e.target == "" && longNumber.MatchString(e.path) {
			j.emptyDirs = append(j.emptyDirs, e)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(paths))), err
}

// removeEmptyDirs removes the dated directories that the run in the disaster has left. The job's next scheduled run would
// have another date, so it would not find them in its way.
func (j *Job) removeEmptyDirs(ctx context.Context) {
	for _, e := range j.emptyDirs {
		_ = backupfiles.RemoveEmptyDir(ctx, e.machine, e.path) // the recovery may have destroyed the host
	}
}

// removePartialFiles removes the new files that etcdctl would have renamed or removed, if the drill has ended the job.
func (j *Job) removePartialFiles(ctx context.Context, before []file) error {
	if len(j.cutOffOn) == 0 {
		return nil
	}
	return j.catalog.remove(ctx, slices.DeleteFunc(slices.Clone(j.catalog.files), func(f file) bool {
		return path.Ext(f.path) != ".part" || slices.Contains(before, f)
	}))
}
