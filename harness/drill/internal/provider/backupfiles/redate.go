package backupfiles

import (
	"context"
	_ "embed" // for the script
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

//go:embed redate.py
var redateScript string

// Redate replaces a timestamp in the small text files of a location, and in the names and texts inside the given archives, whose
// paths are relative to the location. It updates their checksums. If an archive cannot be changed, nothing is, and done is false.
func Redate(ctx context.Context, h harness.Host, location, from, to string, archives []string) (done bool, err error) {
	const apply = `script=$2; shift 2; /usr/bin/python3 -IS -c "$script" "$@"`
	var problem strings.Builder
	err = edit(ctx, h, harness.Streams{Out: &problem}, apply, location, append([]string{redateScript, from, to}, archives...))
	return problem.Len() == 0, err
}
