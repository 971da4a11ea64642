package runsdir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Default is the directory that is used unless the user names another.
const Default = "firedrill-runs"

const (
	ignoreFile = ".gitignore"
	ignoreAll  = "# Written by firedrill, because the evidence of drills can contain private data.\n*\n"
)

// ownEntry matches the names that firedrill creates in Default.
var ownEntry = lazyregexp.New(`^(\d{8}-\d{6}[-.].+|latest|\.latest-.+|\.history\.jsonl|\.cluster-diff\.json|\.gitignore)$`)

// Make creates a directory for evidence, with mode 0700, and makes git ignore it. It leaves an existing directory as it is,
// because that may be the user's, unless it is Default and has only evidence. It never changes an existing .gitignore.
func Make(dir string) error {
	ignored := directoryToIgnore(filepath.Clean(dir))
	if err := os.MkdirAll(dir, 0o700); err != nil || ignored == "" {
		return err
	}

	file, err := os.OpenFile(filepath.Join(ignored, ignoreFile), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	_, err = file.WriteString(ignoreAll)
	return errors.Join(err, file.Close())
}

// directoryToIgnore returns the directory that gets a .gitignore, or "".
func directoryToIgnore(dir string) string {
	for _, candidate := range []string{dir, filepath.Dir(dir)} { // a sweep has a directory of its own in Default
		if filepath.Base(candidate) == Default && hasOnlyEvidence(candidate) {
			return candidate
		}
	}
	if _, err := os.Lstat(dir); errors.Is(err, fs.ErrNotExist) {
		return dir
	}
	return ""
}

// hasOnlyEvidence reports whether a directory is missing, or has nothing of the user's.
func hasOnlyEvidence(dir string) bool {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	for _, entry := range entries {
		if !ownEntry.MatchString(entry.Name()) {
			return false
		}
	}
	return true
}
