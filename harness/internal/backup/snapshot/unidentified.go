package snapshot

import (
	"context"
	"slices"
	"strings"
)

func isPartOfUpload(name string) bool { return strings.HasSuffix(name, ".part") }

// partsOfUploads returns the files that end in .part. They are never chosen, but each may be a backup that is not complete.
func partsOfUploads(all []candidate) (parts []*backup) {
	for _, c := range all {
		if isPartOfUpload(c.name) {
			parts = append(parts, &backup{candidate: c})
		}
	}
	return parts
}

// unidentifiedAfter returns the names of the files that were skipped without being identified, and that are newer than a
// backup by their last change or by the date in their name.
func (c *choice) unidentifiedAfter(ctx context.Context, newest *backup, files []*backup) (names []string) {
	for _, b := range files {
		isNewer := !b.modified.Before(newest.modified) || b.dated.After(newest.takenAt().Add(copyWindow))
		if b != newest && isNewer && c.isUnidentified(ctx, b) {
			names = append(names, b.name)
		}
	}
	return names
}

// isUnidentified reports whether a skipped file may be a backup that should have been chosen.
func (c *choice) isUnidentified(ctx context.Context, b *backup) bool {
	if slices.Contains(c.uploads, b) {
		return true
	}
	if slices.Contains(c.files, b) {
		// The file was a candidate, so use the cached result of b.role instead of reading the file.
		roleIsUnclear := b.known == isUnclear
		certainlyNotSnapshot := b.identified // for example, a log or a program
		return roleIsUnclear && !certainlyNotSnapshot
	}

	// ofMember has excluded the file. ofMember reads only the newest files of a series, and assumes that the older ones belong
	// to the same cluster.
	newestOfSeries := newestFew(c.series[b.series])
	if !slices.Contains(newestOfSeries, b) && firstReadable(ctx, newestOfSeries) != nil {
		return false
	}
	return b.role(ctx) != isOther && !b.identified && !b.read(ctx)
}
