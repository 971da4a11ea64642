//go:build linux

package cli

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// filesBelow returns the files of one type below a directory. Type 0 means regular files. Files may vanish meanwhile.
func filesBelow(dir string, fileType fs.FileMode) (paths []string) {
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type() == fileType {
			paths = append(paths, path)
		}
		return nil
	})
	return paths
}

// watchResults searches --out and the reports for the marker until stop is called, and once more then. It looks at new and
// changed files every 20 ms.
func (r *markedRun) watchResults() (stop func()) {
	type version struct {
		path     string
		size     int64
		modified time.Time
	}
	searched := map[version]bool{}
	reported := map[string]bool{}

	search := func() {
		for _, path := range filesBelow(r.resultsDir(), 0) {
			info, err := os.Stat(path)
			if err != nil {
				continue
			}
			current := version{path, info.Size(), info.ModTime()}
			if searched[current] || reported[path] {
				continue
			}
			searched[current] = true
			if r.marker.isInFile(path) {
				reported[path] = true
				r.t.Errorf("results: %s has the marked value", path)
			}
		}
	}

	ctx, cancel := context.WithCancel(r.t.Context())
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for ctx.Err() == nil {
			search()
			<-time.After(20 * time.Millisecond)
		}
		clear(searched)
		search()
	})
	stop = func() {
		cancel()
		watcher.Wait()
	}
	r.t.Cleanup(stop)
	return stop
}

// checkFilePermissions lets another user search the run's directory and the volumes of its containers for the marker.
func (r *markedRun) checkFilePermissions(when string) {
	control := filepath.Join(r.dir, "readable-by-all")
	r.must(os.WriteFile(control, []byte(r.marker), 0o644))
	r.must(os.Chmod(control, 0o644))

	files := filesBelow(r.dir, 0)
	for _, volume := range r.dockerObjects("volume") {
		mountPoint := r.docker("volume", "inspect", "--format={{.Mountpoint}}", volume)
		files = append(files, filesBelow(strings.TrimSpace(mountPoint), 0)...)
	}

	var readable []string
	probe := accessProbe{Marker: r.marker, AsNobody: true, Files: files}
	for _, access := range probe.run(r.t) {
		readable = append(readable, access.Target)
	}
	if !slices.Equal(readable, []string{control}) {
		r.t.Errorf("permissions: %s another user reads the marked value in %q, want only the control %s", when, readable, control)
	}
}
