package backupfiles

import (
	"context"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Links returns the target of each symbolic link below a location, by the link's path relative to the location.
func Links(ctx context.Context, h harness.Host, location string) (map[string]string, error) {
	const inDir = `[ ! -d "$1" ] || find "$1/" -mindepth 1 -type l -printf '%P\t%l\n'`
	var out strings.Builder
	err := run(ctx, h, harness.Streams{Out: &out}, inDir, "", location)
	targets := map[string]string{}
	for line := range strings.Lines(out.String()) {
		name, target, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		targets[name] = target
	}
	return targets, err
}

// RemoveEmptyDir removes a directory, unless it has content.
func RemoveEmptyDir(ctx context.Context, h harness.Host, dir string) error {
	return run(ctx, h, harness.Streams{}, `[ ! -d "$1" ] || rmdir --ignore-fail-on-non-empty "$1"`, "", dir)
}
