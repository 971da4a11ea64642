package userjob

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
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
	j.note("", "The first run of the backup job failed. It worked after the drill had put an earlier file into each place of its backups.")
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

// backdate renames each file of today to the day before, so that the job's next run is like tomorrow's. It reports whether a
// usable backup was among them.
func (c *catalog) backdate(ctx context.Context, now time.Time) (usable bool, err error) {
	var copied []file
	for _, f := range c.files {
		earlier := dayBefore(strings.TrimPrefix(f.path, f.location), now)
		if earlier == "" {
			continue
		}
		switch err := backupfiles.Copy(ctx, f.machine, f.path, f.location+earlier); {
		case errors.Is(err, harness.ErrHostOff):
		case err != nil:
			return false, err
		default:
			copied = append(copied, f)
			usable = usable || f.content.problem == ""
		}
	}
	return usable, c.remove(ctx, copied)
}

// timeZones are the offsets from UTC at which it may be another day.
var timeZones = []time.Duration{0, -12 * time.Hour, 14 * time.Hour}

// dateForms are the usual ways to write a day into a file's name, as layouts for time.Format.
var dateForms = strings.Fields("2006-01-02 20060102 2006/01/02 2006_01_02 2006.01.02 02-01-2006 02.01.2006 02012006 01-02-2006 01022006 02-Jan-2006 06-01-02 060102")

// dayBefore returns a path with the day before in the place of today, in any time zone; "" if it has no known form of today.
func dayBefore(name string, now time.Time) string {
	for _, form := range dateForms {
		for _, offset := range timeZones {
			day := now.UTC().Add(offset)
			if today := day.Format(form); strings.Contains(name, today) {
				return strings.ReplaceAll(name, today, day.AddDate(0, 0, -1).Format(form))
			}
		}
	}
	return ""
}
