package userdir

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// The limits of a copy. Directories and omitted files count as files.
const (
	MaxBytes = wholefile.MaxBytes
	MaxFiles = 10_000
)

// ErrTooWide means that a directory, such as a home directory, is too general to be copied as one project.
var ErrTooWide = errors.New("it is a home directory or a system directory")

// Copy lists the files to copy, in the order of their names.
type Copy struct {
	Dir     string // absolute, without links
	Files   []File
	Omitted []Omitted
	Bytes   int64
	Note    string // why less is copied than a user may expect

	kept map[string]string // the content of files, by name; nil without a cache
}

// File is a regular file or a directory. A link to a file inside the directory is listed as that file.
type File struct {
	Name string // relative, with slashes
	Mode fs.FileMode
	Size int64
	Link string // the relative target, if it is a link to a directory
}

// Omitted is a file or a directory that is not copied.
type Omitted struct{ Name, Reason string }

// The reasons to omit a link.
const (
	leadsNowhere = "a broken or unreadable symlink"
	leadsOut     = "a symlink that points outside the directory"
	leadsToDir   = "a symlink to a directory"
)

// IsLink reports whether the file is omitted because its link is not followed.
func (o Omitted) IsLink() bool {
	return o.Reason == leadsNowhere || o.Reason == leadsOut || o.Reason == leadsToDir
}

// List lists dir. Links to directories are omitted.
func (l Lister) List(dir string) (Copy, error) {
	resolved, err := Resolve(dir)
	if err != nil {
		return Copy{}, err
	}
	if tooWide(resolved) {
		return Copy{}, hint.Add(fmt.Errorf("%s is not copied: %w", resolved, ErrTooWide), "move the files to a dedicated directory")
	}
	return l.list(resolved, ".", nil, false)
}

// Around lists the directory that contains file, or only the file if that is a home or system directory. It fails if the file
// itself is omitted. Symlinks to directories within the tree are preserved. omit lists paths to exclude, such as evidence and
// the user's backups; they need not exist.
func (l Lister) Around(file string, omit ...string) (Copy, error) {
	return l.Holding(filepath.Dir(file), filepath.Base(file), omit...)
}

// Holding is like Around, but lists dir, which can be any ancestor of the file. name is the file's path relative to dir.
func (l Lister) Holding(dir, name string, omit ...string) (Copy, error) {
	file := filepath.Join(dir, name)
	start := "."
	note := ""
	dir, err := Resolve(dir)
	if err != nil {
		return Copy{}, err
	}
	if tooWide(dir) {
		start = name
		note = fmt.Sprintf("only %s is copied from %s: %v", name, dir, ErrTooWide)
	}
	c, err := l.list(dir, start, omit, true)
	if at := slices.IndexFunc(c.Omitted, func(o Omitted) bool { return within(o.Name, name) }); at >= 0 {
		return Copy{}, hint.Add(fmt.Errorf("%s is not copied: %s", file, c.Omitted[at].Reason), "specify a regular file that contains no private keys")
	}
	c.Note = note
	return c, err
}

// Resolve returns an absolute path without links.
func Resolve(name string) (string, error) {
	name, err := filepath.Abs(name)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(name)
}

func within(dir, name string) bool {
	return name == dir || strings.HasPrefix(name, strings.TrimSuffix(dir, "/")+"/")
}

// tooWide reports whether dir is, or is above, a home directory or a directory that many programs share.
func tooWide(dir string) bool {
	wide := []string{os.Getenv("HOME"), os.TempDir(), "/root", "/home", "/Users", "/tmp", "/var/tmp", "/var/lib", "/etc", "/opt", "/srv", "/mnt", "/run", "/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin"}
	if u, err := user.Current(); err == nil {
		wide = append(wide, u.HomeDir)
	}
	if home := os.Getenv("HOME"); home != "" {
		wide = append(wide, home+"/Desktop", home+"/Documents", home+"/Downloads", home+"/.config")
	}
	return slices.Contains([]string{"/home", "/Users"}, filepath.Dir(dir)) || slices.Contains(credentials, filepath.Base(dir)) ||
		slices.ContainsFunc(wide, func(other string) bool {
			resolved, err := Resolve(other)
			return other != "" && err == nil && within(dir, resolved)
		})
}

// walk lists the files from start, which is relative to dir, and checks the limits. It reads no file.
func walk(dir, start string, omit []string, links bool) (Copy, error) {
	c := Copy{Dir: dir}
	err := filepath.WalkDir(filepath.Join(dir, start), func(at string, entry fs.DirEntry, err error) error {
		if err != nil || at == dir {
			return err
		}
		name := strings.TrimPrefix(at[len(dir):], "/")
		info, reason := inspect(dir, at, omit)
		linked := reason == "" && info.IsDir() && !entry.IsDir()
		switch {
		case c.Bytes > MaxBytes || len(c.Files)+len(c.Omitted) > MaxFiles:
			return fs.SkipAll
		case reason != "":
			c.Omitted = append(c.Omitted, Omitted{name, reason})
			if entry.IsDir() {
				return fs.SkipDir
			}
		case linked && !links:
			c.Omitted = append(c.Omitted, Omitted{name, leadsToDir})
		case linked:
			target, _ := filepath.EvalSymlinks(at) // as inspect did
			link, err := filepath.Rel(filepath.Dir(at), target)
			c.Files = append(c.Files, File{Name: name, Mode: info.Mode(), Link: link})
			return err
		case info.IsDir():
			c.Files = append(c.Files, File{Name: name, Mode: info.Mode()})
		default:
			c.Files = append(c.Files, File{Name: name, Mode: info.Mode(), Size: info.Size()})
			c.Bytes += info.Size()
		}
		return nil
	})
	if c.Bytes > MaxBytes || len(c.Files)+len(c.Omitted) > MaxFiles {
		err = hint.Add(fmt.Errorf("%s is too large to copy: it exceeds %s or %s", dir, words.Bytes(MaxBytes), words.Count(MaxFiles, "file")),
			"move the files that the drill needs to a dedicated directory")
	}
	return c, err
}

// pathsInside returns the resolved paths that exist below dir.
func pathsInside(dir string, paths []string) (inside []string) {
	for _, name := range paths {
		resolved, err := Resolve(name)
		if err == nil && resolved != dir && within(dir, resolved) {
			inside = append(inside, resolved)
		}
	}
	return inside
}

// inspect describes a file in dir, or the target of a link. It returns the reason to omit it, if there is one.
func inspect(dir, name string, omit []string) (info fs.FileInfo, reason string) {
	target, err := filepath.EvalSymlinks(name)
	if err == nil {
		info, err = os.Stat(target)
	}
	parts := strings.Split(name[len(dir):]+"/"+strings.TrimPrefix(target, dir), "/")
	named := func(names ...string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return slices.Contains(names, part) })
	}
	switch {
	case err != nil:
		reason = leadsNowhere
	case !within(dir, target):
		reason = leadsOut
	case named(credentials...), strings.Contains(path.Base(target), ".tfstate"):
		reason = "it usually contains credentials"
	case named(".git", ".hg", ".svn"):
		reason = "version control history"
	case info.IsDir() && (named("firedrill-runs") || isEvidence(target)):
		reason = "drill evidence"
	case slices.ContainsFunc(omit, func(omitted string) bool { return within(omitted, target) }):
		reason = "it is excluded, or contains drill evidence"
	case !info.IsDir() && !info.Mode().IsRegular():
		reason = "not a regular file"
	case !readable(target):
		reason = "it cannot be read"
	}
	return info, reason
}

// isEvidence reports whether a directory contains the files that a drill or a sweep writes first. It checks the content because
// --out can have any name.
func isEvidence(dir string) bool {
	return (hasAny(dir, "timeline.jsonl") && hasAny(dir, "transcript.txt")) || (hasAny(dir, "sweep.json") && hasAny(dir, "runs.jsonl"))
}

func readable(name string) bool {
	f, err := os.Open(name)
	return err == nil && f.Close() == nil
}

// withoutKeys reads the files, and omits those with a private key.
func (c Copy) withoutKeys() Copy {
	window := make([]byte, min(c.Bytes+2*windowOverlap, windowSize))
	room := int64(maxKept)
	c.Files = slices.DeleteFunc(c.Files, func(f File) bool {
		if f.Mode.IsDir() {
			return false
		}
		var err error
		if c.kept != nil && f.Size <= min(room, windowSize) {
			room -= f.Size
			err = c.keep(f.Name)
		} else {
			err = c.withFile(f.Name, func(file *os.File) error { return searchKeys(file, window) })
		}
		if err != nil {
			c.Omitted = append(c.Omitted, Omitted{f.Name, errors.Unwrap(err).Error()})
			c.Bytes -= f.Size
		}
		return err != nil
	})
	slices.SortFunc(c.Omitted, func(a, b Omitted) int { return strings.Compare(a.Name, b.Name) })
	return c
}

// keep stores the content of a file, unless it has a private key.
func (c Copy) keep(name string) error {
	content, err := c.Read(name)
	if err == nil {
		c.kept[name] = string(content)
	}
	return err
}

// Read returns the content of a listed file. Unless that was kept, it checks the file again, because it may have changed since.
func (c Copy) Read(name string) ([]byte, error) { return c.ReadStart(name, MaxBytes) }

// ReadStart is Read for at most the first n bytes.
func (c Copy) ReadStart(name string, n int64) (content []byte, err error) {
	if text, isKept := c.kept[name]; isKept {
		return []byte(text[:min(n, int64(len(text)))]), nil
	}
	err = c.withFile(name, func(file *os.File) error {
		info, err := file.Stat()
		if err != nil {
			return err
		}
		start := make([]byte, min(n, info.Size()))
		if _, err := io.ReadFull(file, start); err != nil {
			return err
		}
		if HasPrivateKey(start) {
			return errPrivateKey
		}
		content = start
		return nil
	})
	return content, err
}

// withFile opens a listed file for read, unless it lies outside the directory or is a key store.
func (c Copy) withFile(name string, read func(*os.File) error) error {
	target, err := filepath.EvalSymlinks(filepath.Join(c.Dir, name))
	switch {
	case err != nil:
	case !within(c.Dir, target):
		err = errors.New(leadsOut)
	case slices.Contains(keyStores, strings.ToLower(path.Ext(target))):
		err = errPrivateKey
	default:
		var file *os.File
		if file, err = os.Open(target); err == nil {
			defer file.Close()
			err = read(file)
		}
	}
	if err != nil {
		return fmt.Errorf("copy %s: %w", filepath.Join(c.Dir, name), err)
	}
	return nil
}

// WriteTar writes the files as a tar stream. They belong to root.
func (c Copy) WriteTar(w io.Writer) error {
	archive := tar.NewWriter(w)
	for _, f := range c.Files {
		header := &tar.Header{Typeflag: tar.TypeDir, Name: f.Name, Mode: int64(f.Mode.Perm())}
		var content []byte
		if f.Link != "" {
			header.Typeflag = tar.TypeSymlink
			header.Linkname = f.Link
		} else if !f.Mode.IsDir() {
			var err error
			if content, err = c.Read(f.Name); err != nil {
				return err
			}
			header.Typeflag = tar.TypeReg
			header.Size = int64(len(content))
		}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		if _, err := archive.Write(content); err != nil {
			return err
		}
	}
	return archive.Close()
}
