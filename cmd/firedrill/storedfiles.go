package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// storedFiles returns the files to read: in place of a directory, the files below it that have one of these names. Where
// a directory has the first of them, it speaks for all below. Nothing is returned twice, though the link latest leads
// to a run directory; CI stores it as a copy, which is passed over.
func storedFiles(given []string, names ...string) ([]string, error) {
	var files []string
	seen := map[string]bool{}
	add := func(path string) {
		if file, err := filepath.EvalSymlinks(path); err != nil || !seen[file] { // its reader reports the error
			seen[file] = true
			files = append(files, path)
		}
	}
	for _, path := range given {
		if info, err := os.Stat(path); err != nil || !info.IsDir() {
			add(path)
			continue
		}
		found := false
		err := filepath.WalkDir(path+string(filepath.Separator), func(at string, entry fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			if !entry.IsDir() {
				return nil
			}
			if entry.Name() == "latest" && filepath.Clean(at) != filepath.Clean(path) {
				return fs.SkipDir
			}
			for _, name := range names {
				if _, err := os.Stat(filepath.Join(at, name)); err == nil {
					found = true
					add(filepath.Join(at, name))
					return fs.SkipDir
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		if !found {
			return nil, hint.Add(fmt.Errorf("%s: there is no %s in this directory", path, strings.Join(slices.Sorted(slices.Values(names)), " or ")),
				"give run directories, or files that --json printed")
		}
	}
	return files, nil
}
