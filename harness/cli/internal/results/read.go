package results

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/sweep"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// The files that Read can look for in directories.
const (
	Report    = "report.json"
	Rehearsal = "rehearsal.json"
	Sweep     = sweep.ResultFile
	Timeline  = "timeline.jsonl" // created when a drill starts, whereas Report is written at the end
)

// DefaultDir is the directory of results, unless a flag names another.
const DefaultDir = "firedrill-runs"

// RehearsalInfix stands between the time and the ID in the name of a stored rehearsal's directory.
const RehearsalInfix = "-rehearsal-"

// File is a file of results. The text of a Timeline is empty, because it holds no result.
type File struct {
	Name string
	Text []byte
}

// Read returns the files at the locations, without duplicates. It reads all JSON files from a bucket, and searches a directory
// recursively for files with the given names.
func Read(ctx context.Context, stdin io.Reader, locations []string, names ...string) ([]File, error) {
	var files []File
	seen := map[string]bool{}
	for _, location := range locations {
		if harness.InS3(location) {
			objects, err := readBucket(ctx, location)
			if err != nil {
				return nil, err
			}
			files = append(files, objects...)
			continue
		}
		paths, err := find(location, names)
		if err != nil {
			return nil, err
		}
		for _, path := range paths {
			target, err := filepath.EvalSymlinks(path)
			if err == nil && seen[target] { // "latest" is a symbolic link to a run directory
				continue
			}
			seen[target] = true
			text, err := readFile(stdin, path)
			if err != nil {
				return nil, err
			}
			files = append(files, File{path, text})
		}
	}
	return files, nil
}

// Sources returns the locations, and the files that Read finds in those that are directories.
func Sources(locations []string, names ...string) []string {
	sources := slices.Clone(locations)
	for _, location := range locations {
		paths, _ := find(location, names) // Read reports the error
		sources = append(sources, paths...)
	}
	return sources
}

// find returns location itself if it is a file, and otherwise the files with these names below it.
func find(location string, names []string) (paths []string, err error) {
	if info, err := os.Stat(location); err != nil || !info.IsDir() {
		return []string{location}, nil // readFile reports the error
	}
	paths, err = walk(location, names, func(string) bool { return false })
	if err == nil && len(paths) == 0 {
		err = noResults(location, names)
	}
	return paths, err
}

func noResults(location string, names []string) error {
	return hint.Add(fmt.Errorf("%s: there is no %s in this directory", location, strings.Join(names, " or ")),
		"pass run directories, or files with the output of --json")
}

// walk takes the first of names that exists in each directory, and does not descend below a match. From the other directories, it
// takes the files that isExtra accepts. It skips "latest", which CI systems store as a copy of a run directory.
func walk(location string, names []string, isExtra func(name string) bool) (paths []string, err error) {
	err = filepath.WalkDir(location+string(filepath.Separator), func(dir string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && isExtra(entry.Name()) {
			paths = append(paths, dir)
		}
		if err != nil || !entry.IsDir() {
			return err
		}
		if entry.Name() == "latest" && filepath.Clean(dir) != filepath.Clean(location) {
			return fs.SkipDir
		}
		for _, name := range names {
			if name == Rehearsal && !strings.Contains(entry.Name(), RehearsalInfix) {
				continue // an unrelated rehearsal.json must not stop the search of subdirectories
			}
			if path := filepath.Join(dir, name); exists(path) {
				paths = append(paths, path)
				return fs.SkipDir
			}
		}
		return nil
	})
	return paths, err
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func readFile(stdin io.Reader, path string) ([]byte, error) {
	dir := filepath.Dir(path)
	switch name := filepath.Base(path); {
	case path == "-":
		return wholefile.ReadAll(stdin)
	case name == Timeline:
		return nil, nil
	case name == Sweep && exists(filepath.Join(dir, sweep.RunsFile)): // RunsFile also covers an unfinished sweep
		result, err := sweep.Read(dir)
		if err != nil {
			return nil, err
		}
		return json.Marshal(result)
	}
	text, err := wholefile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, errors.Unwrap(err))
	}
	return text, nil
}

func readBucket(ctx context.Context, location string) (files []File, err error) {
	s, err := store.Open(ctx, location, store.Options{})
	if err != nil {
		return nil, err
	}
	defer s.Close()
	objects, err := s.List(ctx)
	if err != nil {
		return nil, err
	}
	for _, o := range objects {
		if filepath.Ext(o.Name) != ".json" {
			continue
		}
		if o.Bytes > wholefile.MaxBytes {
			return nil, fmt.Errorf("%s in %s: %w", o.Name, location, wholefile.ErrTooLarge)
		}
		var text bytes.Buffer
		if _, err := s.Get(ctx, o.Name, &text); err != nil {
			return nil, err
		}
		files = append(files, File{strings.TrimSuffix(location, "/") + "/" + o.Name, text.Bytes()})
	}
	if len(files) == 0 {
		return nil, hint.Add(fmt.Errorf("%s: there is no report in this bucket", location), "upload a report with firedrill run --report s3://BUCKET/PATH/FILE.json")
	}
	return files, nil
}
