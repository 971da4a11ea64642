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
	"github.com/etcd-firedrill/firedrill/harness/internal/userdir/memo"
)

// Checksum returns a SHA-256 of the files in a cluster's directory, or of the name of a built-in cluster. It does not depend on
// the directory's path.
func Checksum(name string) (string, error) {
	total, _, err := Checksums(nil, name)
	return total, err
}

// Checksums is like Checksum, and also describes each file. An empty directory has no Content.
func Checksums(cache *memo.Cache, name string) (string, userdir.Sums, error) {
	if slices.Contains(Builtins, name) {
		return fmt.Sprintf("%x", sha256.Sum256([]byte(name))), nil, nil
	}

	dir, err := userdir.Lister{Cache: cache}.List(name)
	if err != nil {
		return "", nil, err
	}
	sums, err := dir.Sums(func(file string) bool { return file != BaselineFile && file != settingsFile })
	if err != nil {
		return "", nil, err
	}

	ofFiles := sums.Total()
	for _, empty := range dir.EmptyDirs() { // Git drops them, so they are no part of the total
		sums = append(sums, userdir.Sum{Name: empty})
	}

	text, err := dir.Read(settingsFile)
	if err != nil { // it may be a link that List omits
		text, err = os.ReadFile(filepath.Join(name, settingsFile))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", nil, err
	}
	total := fmt.Sprintf("%x", sha256.Sum256(append(text, ofFiles...)))
	return total, append(sums, userdir.Sum{Name: settingsFile, Content: fmt.Sprintf("%x", sha256.Sum256(text))}), nil
}
