//go:build linux

package container

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

// An engine does not reliably tell when an image was last used: Podman has no LastTagTime, and Docker's containerd store
// does not renew it for a tag that exists. So each image has a record, an empty file in the user's cache. Its modification
// time is the last use, and each process that uses the image holds a shared lock on it until it exits.

// ownImages has the locked records of the images that this process has asked for, by recordName. A record is nil if there
// is no cache to keep it in.
var ownImages sync.Map

// recordName returns the file name of an image's record. It omits the registry, which Podman adds to image names in listings.
func recordName(tag string) string { return path.Base(tag) }

func recordPath(tag string) (string, error) {
	cache, err := os.UserCacheDir()
	return filepath.Join(cache, "firedrill", "images", recordName(tag)), err
}

// holdImage protects an image from pruning while this process lives, and records its use. The image need not exist yet.
func holdImage(tag string) {
	record, err := lockRecord(tag)
	if errors.Is(err, fs.ErrNotExist) { // another process has just pruned the image
		record, _ = lockRecord(tag)
	}
	if earlier, held := ownImages.Swap(recordName(tag), record); held {
		_ = earlier.(*os.File).Close()
	}
}

// lockRecord opens an image's record with a shared lock, and updates its modification time. It creates the cache directory if
// needed, but never the home directory.
func lockRecord(tag string) (*os.File, error) {
	name, err := recordPath(tag)
	if err != nil {
		return nil, err
	}
	images := filepath.Dir(name)
	for _, dir := range []string{filepath.Join(images, "../.."), filepath.Dir(images), images} {
		_ = os.Mkdir(dir, 0o700) // OpenFile reports a failure
	}
	record, err := os.OpenFile(name, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if err = syscall.Flock(int(record.Fd()), syscall.LOCK_SH); err == nil {
		err = os.Chtimes(name, time.Time{}, time.Now())
	}
	if err != nil {
		return nil, errors.Join(err, record.Close())
	}
	return record, nil
}

// ifUnused calls remove unless a process holds the image, or its record is younger than age. A process that asks for the
// image meanwhile waits, and then finds it missing.
func ifUnused(tag string, age time.Duration, remove func() error) (removed bool, err error) {
	if _, own := ownImages.Load(recordName(tag)); own {
		return false, nil
	}
	if name, err := recordPath(tag); err == nil {
		if record, err := os.OpenFile(name, os.O_RDWR, 0); err == nil {
			defer record.Close()
			if !lockIfOlder(record, age) {
				return false, nil
			}
			defer os.Remove(name)
		}
	}
	err = remove()
	return err == nil, err
}

// lockIfOlder tries to lock a record exclusively. It reports whether that succeeded and the record is at least age old.
func lockIfOlder(record *os.File, age time.Duration) bool {
	if syscall.Flock(int(record.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		return false
	}
	info, err := record.Stat()
	return err == nil && time.Since(info.ModTime()) >= age
}
