package planfile

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Names reports whether a path from the working directory is the value of a setting, in any spelling.
func (s Setting) Names(path string) bool {
	own := cmp.Or(s.Values...)
	if own == "" || path == "" {
		return false
	}
	if IsRemote(own) || IsRemote(path) {
		return strings.TrimRight(own, "/") == strings.TrimRight(path, "/")
	}
	first, errFirst := realPath(own)
	second, errSecond := realPath(path)
	return own == path || (errFirst == nil && errSecond == nil && first == second)
}

// Relative returns a path from the working directory in a form that is the same in every checkout: as the plan has it, if it is
// the value of the setting, and otherwise relative to the plan.
func (p Plan) Relative(s Setting, path string) string {
	switch {
	case path == "", IsRemote(path):
		return strings.TrimRight(path, "/")
	case slices.Contains(s.Values, path):
		return filepath.Clean(s.written[slices.Index(s.Values, path)])
	case s.Names(path):
		return filepath.Clean(s.written[0])
	}

	dir, errDir := realPath(filepath.Dir(p.Path))
	target, errTarget := realPath(path)
	relative, err := filepath.Rel(dir, target)
	if errors.Join(errDir, errTarget, err) != nil {
		return path
	}
	return relative
}

// FromWorkingDir returns a path relative to the working directory.
func FromWorkingDir(path string) string {
	dir, _ := os.Getwd()
	relative, _ := filepath.Rel(dir, path) // empty if the path is relative already
	return cmp.Or(relative, filepath.Clean(path))
}
