package store

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// directory is a Store that keeps objects as files of mode 0600, each with a checksum file NAME.sha256 in the format of
// sha256sum. Unfinished uploads, including those left by a killed process, are hidden files.
type directory struct {
	root *os.Root // keeps symlinks from escaping the directory
	path string
	mu   sync.Mutex // held while an object and its checksum file are changed together
}

func openDirectory(where string) (Store, error) {
	if err := os.Mkdir(where, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, wrapNotFound(fmt.Errorf("open store %s: %w", where, err), "specify a directory whose parent exists")
	}
	root, err := os.OpenRoot(where)
	if err != nil {
		return nil, hint.Add(fmt.Errorf("open store %s: %w", where, err), "specify a readable and writable directory")
	}
	return &directory{root: root, path: filepath.Clean(where)}, nil
}

const gone = "list the store to see which backups it has"

// wrapNotFound adds ErrNotFound and a hint to an error about a missing file.
func wrapNotFound(err error, advice string) error {
	if errors.Is(err, fs.ErrNotExist) {
		return hint.Add(fmt.Errorf("%w (%w)", err, ErrNotFound), "%s", advice)
	}
	return err
}

func (d *directory) String() string { return d.path }
func (d *directory) Close() error   { return d.root.Close() }

func (d *directory) on(doing, name string) (attempt, error) { return on(doing, d.path, name) }

func (d *directory) Put(ctx context.Context, name string, size int64, content io.ReaderAt) (Object, error) {
	return d.put(ctx, name, size, func(a attempt, draft string) (string, error) { return d.write(ctx, a, draft, size, content) })
}

// Move is Put without a copy, for a file on the same file system whose SHA-256 is known. The file is not synced.
func (d *directory) Move(ctx context.Context, name string, size int64, file, sum string) (Object, error) {
	return d.put(ctx, name, size, func(_ attempt, draft string) (string, error) {
		return sum, os.Rename(file, filepath.Join(d.path, draft))
	})
}

// put stores the file that create makes.
func (d *directory) put(ctx context.Context, name string, size int64, create func(a attempt, draft string) (sum string, err error)) (Object, error) {
	a, err := d.on("put", name)
	if err != nil {
		return Object{}, err
	}
	if size <= 0 {
		return Object{}, hint.Add(a.damaged("it is empty, so it was not stored"), "take the backup again")
	}
	parent := path.Dir(name)
	if err := d.root.MkdirAll(parent, 0o700); err != nil {
		return Object{}, a.failed(err)
	}
	draft := path.Join(parent, "."+path.Base(name)+"."+rand.Text())
	sum, err := create(a, draft)
	if err == nil {
		text := sum + "  " + path.Base(name) + "\n"
		_, err = d.write(ctx, a, draft+sumSuffix, int64(len(text)), strings.NewReader(text))
	}
	var put Object
	if err == nil {
		put, err = d.stat(draft) // before others can see and remove it
	}
	if err == nil {
		err = d.publish(a, draft, name)
	}
	if err != nil {
		return Object{}, errors.Join(err, d.discard(draft), d.discard(draft+sumSuffix))
	}
	return Object{Name: name, Bytes: size, SHA256: sum, Modified: put.Modified, Checked: true}, nil
}

// publish renames a finished upload into place. The checksum file is renamed first, so between the two renames a reader sees
// either no object, or the old object with a mismatched checksum.
func (d *directory) publish(a attempt, draft, name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	old, missing := d.readSumFile(name)
	if err := d.root.Rename(draft+sumSuffix, name+sumSuffix); err != nil {
		return a.failed(err)
	}
	if err := d.root.Rename(draft, name); err != nil {
		if missing != nil {
			return errors.Join(a.failed(err), d.discard(name+sumSuffix))
		}
		return errors.Join(a.failed(err), d.root.WriteFile(name+sumSuffix, old, 0o600)) // the old object stays
	}
	return nil
}

// Remove removes the object before its checksum file, because a leftover checksum file is not listed.
func (d *directory) Remove(ctx context.Context, name string) error {
	a, err := d.on("remove", name)
	if err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return a.failed(err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, err := d.stat(name); err != nil {
		return wrapNotFound(a.failed(err), gone)
	}
	if _, err := d.root.Lstat(name + sumSuffix); errors.Is(err, fs.ErrNotExist) {
		return a.foreign()
	}
	if err := d.root.Remove(name); err != nil {
		return wrapNotFound(a.failed(err), gone) // another process may have removed it
	}
	if err := d.discard(name + sumSuffix); err != nil {
		return a.failed(err)
	}
	if at := path.Dir(name); strings.HasPrefix(path.Base(at), DrillPrefix) {
		_ = d.root.Remove(at) // remove the drill's directory if it is now empty
	}
	return nil
}

func (d *directory) discard(file string) error {
	if err := d.root.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (d *directory) write(ctx context.Context, a attempt, file string, size int64, content io.ReaderAt) (sum string, err error) {
	f, err := d.root.OpenFile(file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return "", a.failed(err)
	}
	if sum, err = a.copy(ctx, f, size, content); err == nil {
		err = f.Sync()
	}
	return sum, errors.Join(err, f.Close())
}

func (d *directory) stat(name string) (Object, error) {
	info, err := d.root.Stat(name)
	if err != nil {
		return Object{}, err
	}
	if !info.Mode().IsRegular() {
		return Object{}, fmt.Errorf("%s is not a file", name)
	}
	return Object{Name: name, Bytes: info.Size(), Modified: info.ModTime()}, nil
}

func (d *directory) Get(ctx context.Context, name string, w io.Writer) (Object, error) {
	a, err := d.on("get", name)
	if err != nil {
		return Object{}, err
	}
	o, hasSumFile, err := d.look(a, name)
	switch {
	case err != nil:
		return Object{}, err
	case !hasSumFile:
		return Object{}, a.unchecked()
	case !o.Checked:
		return Object{}, hint.Add(a.damaged("%s%s does not contain a SHA-256 checksum", name, sumSuffix), hintDamaged)
	}
	f, err := d.root.Open(name)
	if err != nil {
		return Object{}, wrapNotFound(a.failed(err), gone)
	}
	defer f.Close()
	recorded := o.SHA256
	sum := sha256.New()
	if o.Bytes, err = pump(ctx, io.MultiWriter(w, sum), f); err != nil {
		return Object{}, a.failed(err)
	}
	o.SHA256 = hex.EncodeToString(sum.Sum(nil))
	if err := a.whole(o, -1, recorded); err != nil {
		return Object{}, err
	}
	return o, nil
}

func (d *directory) Look(ctx context.Context, name string) (Object, error) {
	a, err := d.on("stat", name)
	if err != nil {
		return Object{}, err
	}
	if err := ctx.Err(); err != nil {
		return Object{}, a.failed(err)
	}
	o, _, err := d.look(a, name)
	return o, err
}

func (d *directory) readSumFile(name string) ([]byte, error) {
	file, err := d.root.Open(name + sumSuffix)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return wholefile.ReadAll(file)
}

// look describes an object. Its SHA256 comes from the checksum file, and is "" if that file is missing or invalid.
func (d *directory) look(a attempt, name string) (o Object, hasSumFile bool, err error) {
	if o, err = d.stat(name); err != nil {
		return Object{}, false, wrapNotFound(a.failed(err), gone)
	}
	text, err := d.readSumFile(name)
	hasSumFile = err == nil
	if errors.Is(err, fs.ErrNotExist) {
		_, err = d.stat(name) // a concurrent Remove deletes the object before its checksum file
	}
	if err != nil {
		return Object{}, false, wrapNotFound(a.failed(err), gone)
	}
	if sum, _, _ := strings.Cut(string(text), " "); isSum(sum) {
		o.SHA256 = sum
		o.Checked = true
	}
	return o, hasSumFile, nil
}

func isSum(text string) bool {
	sum, err := hex.DecodeString(text)
	return err == nil && len(sum) == sha256.Size && text == strings.ToLower(text)
}

func (d *directory) List(ctx context.Context) ([]Object, error) {
	var all []Object
	err := fs.WalkDir(d.root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist) && name != ".":
			return nil // the directory was removed concurrently
		case err != nil:
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case name == ".":
			return nil
		case entry.IsDir() && strings.HasPrefix(entry.Name(), "."):
			return fs.SkipDir
		case !entry.Type().IsRegular() || checkName(name) != nil:
			return nil
		}
		o, err := d.stat(name)
		if errors.Is(err, fs.ErrNotExist) {
			return nil // the file was removed concurrently
		}
		if err == nil {
			all = append(all, o)
		}
		return err
	})
	if err != nil {
		return nil, attempt{"list", d.path}.failed(err)
	}
	slices.SortFunc(all, byName)
	return all, nil
}
