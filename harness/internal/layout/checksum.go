package layout

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/userdir"
)

// Checksum returns a SHA-256 of the files in a cluster's directory, or of the name of a built-in cluster. It does not depend on
// the directory's path.
func Checksum(name string) (string, error) {
	if slices.Contains(Builtins, name) {
		return fmt.Sprintf("%x", sha256.Sum256([]byte(name))), nil
	}

	dir, err := userdir.List(name)
	if err != nil {
		return "", err
	}
	ofFiles, err := dir.Checksum(func(file string) bool { return file != BaselineFile && file != settingsFile })
	if err != nil {
		return "", err
	}

	for _, empty := range dir.EmptyDirs() { // the hosts get them
		ofFiles += "\n" + empty
	}

	text, err := os.ReadFile(filepath.Join(name, settingsFile)) // it may be a link that List omits
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	return fmt.Sprintf("%x", sha256.Sum256(append(text, ofFiles...))), nil
}
