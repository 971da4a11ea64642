package userjob

import (
	"context"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
)

// The name and the content of a file that stands for an earlier backup.
const (
	placeholderName = "0-earlier.db"
	placeholderText = "This file stands for an earlier backup.\n"
)

// tryWithPlaceholders repeats a first run that has failed, with a placeholder in each location, because the job may list its
// earlier backups. It returns the first attempt unless the second succeeds.
func (j *Job) tryWithPlaceholders(ctx context.Context, first attempt) (attempt, error) {
	if err := j.catalog.remove(ctx, first.written); err != nil {
		return first, err
	}
	if err := j.catalog.addPlaceholders(ctx); err != nil {
		return first, err
	}
	placed := slices.DeleteFunc(slices.Clone(j.catalog.files), func(f file) bool { return !strings.HasSuffix(f.path, "/"+placeholderName) })
	again, err := j.try(ctx)
	if err != nil {
		return first, err
	}
	// The job may have renamed or copied a placeholder.
	left := slices.DeleteFunc(slices.Clone(j.catalog.files), func(f file) bool {
		return !slices.ContainsFunc(placed, func(p file) bool { return p.content == f.content })
	})
	if again.failure != nil {
		return first, j.catalog.remove(ctx, slices.Concat(left, again.written))
	}
	j.site.Recorder.AddAssumption("an earlier file in each backup location, without which the job fails")
	return again, j.catalog.remove(ctx, left)
}

// addPlaceholders writes a placeholder into each location.
func (c *catalog) addPlaceholders(ctx context.Context) error {
	for _, location := range c.cluster.Job.Files {
		machines, err := c.machines(ctx, location)
		if err != nil {
			return err
		}
		for _, h := range machines {
			// The job may have removed the directory. It then fails again, and its first failure counts.
			_ = backupfiles.Write(ctx, h, strings.TrimSuffix(location, "/")+"/"+placeholderName, strings.NewReader(placeholderText))
		}
	}
	return c.scan(ctx)
}
