package starter

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
)

// userFile is a file of the user's, as it was before an update.
type userFile struct {
	path    string // if it exists, without links, so that they survive a write
	exists  bool
	mode    fs.FileMode
	content string
	text    string // the content with Unix line endings
	stamp   stamp
}

// readUserFile reads a file that may be missing. A link to a missing file is an error.
func readUserFile(path string) (userFile, error) {
	if isAbsent(path) {
		return userFile{path: path, mode: 0o644}, nil
	}
	info, err := os.Stat(path)
	if err != nil {
		return userFile{}, err
	}
	if !info.Mode().IsRegular() {
		return userFile{}, fmt.Errorf("%s is not a regular file", path)
	}
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return userFile{}, err
	}

	content, err := wholefile.Read(target)
	text := strings.ReplaceAll(string(content), "\r\n", "\n")
	return userFile{path: target, exists: true, mode: info.Mode().Perm(), content: string(content), text: text, stamp: stampOf(text)}, err
}

func isAbsent(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

func (f userFile) isStarter() bool { return slices.Contains(scriptFiles, f.stamp.name) }

// loadsLibrary reports whether a script needs the library and facts.bash of its directory.
func (f userFile) loadsLibrary() bool { return loaderLine.MatchString(f.text) }

// beside returns a file with the same mode and a longer name that can take some content, because it is missing or has just that.
func (f userFile) beside(suffix, content string) userFile {
	path := f.path + suffix
	for n := 2; ; n++ {
		if _, err := os.Lstat(path); err != nil { // writing reports any other cause than a missing file
			return userFile{path: path, mode: f.mode}
		}
		if other, err := readUserFile(path); err == nil && other.path == path && other.content == content {
			return other
		}
		path = fmt.Sprint(f.path, suffix, ".", n)
	}
}

// replace writes the file atomically, so that a script that is running keeps its text.
func (f userFile) replace(content string) error {
	if err := os.MkdirAll(filepath.Dir(f.path), 0o755); err != nil {
		return err
	}
	return files.Replace(f.path, f.mode, func(w io.Writer) error {
		_, err := io.WriteString(w, content)
		return err
	})
}
