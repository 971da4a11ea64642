//go:build linux

package agent

import (
	"context"
	"encoding/binary"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// This file reports the use of the programs and time zones that a machine has only because a default server does. It
// watches their files, so it sees a use by any path and by any program, such as tar's call of bzip2.

// watchUtilities calls report whenever a file of one of the utilities is opened or executed below root, until ctx is done. If it cannot
// watch them, as when the kernel has no inotify instance left, it reports them all. It repeats that, because the drill listens later.
func watchUtilities(ctx context.Context, root string, names []string, report func(realstep.Step)) {
	if len(names) == 0 || startWatching(ctx, root, names, report) == nil {
		return
	}
	all := realstep.Step{Kind: realstep.GuessedUtility, Title: words.And(names)}
	go wait.Repeat(ctx, time.Second, func(context.Context) { report(all) })
}

func startWatching(ctx context.Context, root string, names []string, report func(realstep.Step)) error {
	fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		return err
	}
	events := os.NewFile(uintptr(fd), "inotify")

	byWatch := map[int]string{}
	for _, name := range names {
		for _, file := range watchedPaths(root, name) {
			watch, err := unix.InotifyAddWatch(fd, file, unix.IN_OPEN)
			if err == nil {
				byWatch[watch] = name
			} else if !errors.Is(err, fs.ErrNotExist) { // a base image may lack it
				_ = events.Close()
				return err
			}
		}
	}
	context.AfterFunc(ctx, func() { _ = events.Close() })
	go reportEvents(events, byWatch, report)
	return nil
}

// watchedPaths returns the files of a utility, or the directories that contain them.
func watchedPaths(root, name string) (paths []string) {
	if name == layout.TimeZones {
		return timeZonePaths(filepath.Join(root, layout.TimeZoneDir))
	}
	for _, file := range layout.UtilityPaths(name) {
		paths = append(paths, filepath.Join(root, file))
	}
	return paths
}

// timeZonePaths omits Etc/UTC, which every program reads as the local time, and which works without its file.
func timeZonePaths(dir string) []string {
	paths, _ := filepath.Glob(dir + "/Etc/GMT[+\\-][1-9]*")                           // the pattern is valid
	_ = filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error { // the directory may be missing
		if err != nil || !entry.IsDir() {
			return err
		}
		if slices.Contains([]string{"Etc", "posix", "right"}, entry.Name()) {
			return fs.SkipDir
		}
		paths = append(paths, name)
		return nil
	})
	return paths
}

// reportEvents reads events until the file is closed: see inotify(7).
func reportEvents(events *os.File, byWatch map[int]string, report func(realstep.Step)) {
	buffer := make([]byte, 64<<10)
	for {
		n, err := events.Read(buffer)
		if err != nil {
			return
		}
		reported := map[string]bool{}
		for rest := buffer[:n]; len(rest) > 0; {
			var event unix.InotifyEvent
			_, _ = binary.Decode(rest, binary.NativeEndian, &event) // a read returns only whole events
			rest = rest[unix.SizeofInotifyEvent+event.Len:]

			if name := byWatch[int(event.Wd)]; event.Mask == unix.IN_OPEN && !reported[name] { // a listing also has IN_ISDIR
				reported[name] = true
				report(realstep.Step{Kind: realstep.GuessedUtility, Title: name})
			}
		}
	}
}
