package rehearse

import (
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/runsdir"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Store writes a report to a file that only the user can read. It creates the file's directory like that of a drill's
// evidence, so git ignores it.
func Store(file string, report reports.Rehearsal) error {
	if err := runsdir.Make(filepath.Dir(file)); err != nil {
		return err
	}
	return files.Replace(file, 0o600, report.Encode)
}
