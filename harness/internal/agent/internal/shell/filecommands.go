//go:build linux

package shell

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// makeDirs is mkdir [-p] [-m MODE] DIR….
func makeDirs(_ context.Context, c call) error {
	set, dirs, err := options(c.args, "pm:", map[string]rune{"--parents": 'p'})
	if err != nil {
		return err
	}
	if len(dirs) == 0 {
		return usageError("mkdir [-p] [-m MODE] DIR…")
	}
	perm := fs.FileMode(0o777)
	if set.has('m') {
		bits, err := strconv.ParseUint(set['m'], 8, 9)
		if err != nil {
			return unsupportedError("the mode " + set['m'])
		}
		perm = fs.FileMode(bits)
	}
	var errs []error
	for _, dir := range c.paths(dirs) {
		_, missing := os.Stat(dir)
		if set.has('p') {
			err = os.MkdirAll(dir, 0o777)
		} else {
			err = os.Mkdir(dir, perm)
		}
		if err == nil && missing != nil && set.has('m') {
			err = os.Chmod(dir, perm)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// makeTemporary is mktemp [-d] [-p DIR] [TEMPLATE].
func makeTemporary(_ context.Context, c call) error {
	set, templates, err := options(c.args, "dp:", map[string]rune{"--directory": 'd'})
	if err != nil {
		return err
	}
	name := "tmp.XXXXXXXXXX"
	if len(templates) > 0 {
		name = templates[0]
	}
	end := strings.LastIndex(name, "X") + 1
	prefix := strings.TrimRight(name[:end], "X")
	if len(templates) > 1 || end-len(prefix) < len("XXX") || strings.Contains(name[end:], "/") || (set.has('p') && filepath.IsAbs(name)) {
		return usageError("it takes one template with XXX in its file name, which must be relative with -p")
	}
	name = prefix + strings.Repeat(rand.Text(), end)[:end-len(prefix)] + name[end:]
	if set.has('p') || len(templates) == 0 {
		name = below(cmp.Or(set['p'], c.env.Get("TMPDIR").String(), "/tmp"), name)
	}
	if set.has('d') {
		err = os.Mkdir(c.path(name), 0o700)
	} else {
		err = createEmpty(c.path(name))
	}
	if err == nil {
		_, err = fmt.Fprintln(c.stdout, name)
	}
	return err
}

func createEmpty(path string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	return file.Close()
}

// verbose returns where a command lists its work.
func (c call) verbose(set flags) io.Writer {
	if set.has('v') {
		return c.stdout
	}
	return io.Discard
}

// removeFiles is rm [-rfv] FILE…. With -f a file that is not there is no error;
// everything else still is.
func removeFiles(ctx context.Context, c call) error {
	set, names, err := options(c.args, "rRfv", map[string]rune{"--recursive": 'r', "--force": 'f'})
	if err != nil {
		return err
	}
	if len(names) == 0 && !set.has('f') {
		return usageError("rm [-rf] FILE…")
	}
	var errs []error
	for _, name := range names {
		if base := filepath.Base(name); name != "" && (base == "/" || base == "." || base == "..") {
			errs = append(errs, fmt.Errorf("refused to remove %q", name))
			continue
		}
		err := c.remove(ctx, name, set.has('r', 'R'), c.verbose(set))
		if set.has('f') && (errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)) {
			err = nil
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func (c call) remove(ctx context.Context, name string, tree bool, log io.Writer) error {
	path := c.path(name)
	info, err := os.Lstat(path)
	if err != nil {
		return err
	}
	kind := ""
	if info.IsDir() {
		if !tree {
			return &fs.PathError{Op: "remove", Path: path, Err: syscall.EISDIR}
		}
		kind = "directory "
		// Remove the entries one by one, so that the operation can be cancelled.
		entries, err := os.ReadDir(path)
		if err != nil {
			return err
		}
		var errs []error // like the original, it goes on after an entry that must stay, such as a mount point
		for _, e := range entries {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := c.remove(ctx, below(name, e.Name()), true, log); !errors.Is(err, fs.ErrNotExist) {
				errs = append(errs, err)
			}
		}
		if err := errors.Join(errs...); err != nil {
			return err
		}
	}
	if err = os.Remove(path); err == nil {
		fmt.Fprintf(log, "removed %s'%s'\n", kind, name)
	}
	return err
}

// below joins a directory and a name without cleaning them.
func below(dir, name string) string { return strings.TrimSuffix(dir, "/") + "/" + name }

// moveFiles is mv [-fnv] FILE TARGET, or FILE… DIR.
func moveFiles(ctx context.Context, c call) error {
	set, names, err := options(c.args, "fnv", nil)
	if err != nil {
		return err
	}
	if set.has('f') && set.has('n') {
		return unsupportedError("-f together with -n")
	}
	return c.eachTarget(names, func(from, to string) error {
		if _, err := os.Lstat(c.path(to)); err == nil && set.has('n') {
			return nil
		}
		err := c.move(ctx, from, to)
		if err == nil {
			fmt.Fprintf(c.verbose(set), "renamed '%s' -> '%s'\n", from, to)
		}
		return err
	})
}

// move renames a file. Between file systems it removes the target, copies the file, and removes that.
func (c call) move(ctx context.Context, from, to string) error {
	source, noSource := os.Lstat(c.path(from))
	target, noTarget := os.Lstat(c.path(to))
	replaces := noSource == nil && noTarget == nil
	if replaces && os.SameFile(source, target) {
		return fmt.Errorf("%s and %s are the same file", from, to)
	}
	err := syscall.Rename(c.path(from), c.path(to)) // os.Rename does not replace an empty directory
	if err == nil {
		return nil
	}
	if !errors.Is(err, syscall.EXDEV) || (replaces && source.IsDir() != target.IsDir()) {
		return &os.LinkError{Op: "rename", Old: c.path(from), New: c.path(to), Err: err}
	}
	if replaces {
		if err := os.Remove(c.path(to)); err != nil {
			return err
		}
	}
	if err := c.copyTree(ctx, from, to, copyOptions{tree: true, preserve: true, log: io.Discard}); err != nil {
		return err
	}
	return c.remove(ctx, from, true, io.Discard)
}

// copyFiles is cp [-arRpdPfTv] FILE TARGET, or FILE… DIR.
func copyFiles(ctx context.Context, c call) error {
	set, names, err := options(c.args, "arRpdPfTv", map[string]rune{"--recursive": 'r', "--archive": 'a', "--preserve": 'p', "--force": 'f'})
	if err != nil {
		return err
	}
	how := copyOptions{
		tree: set.has('r', 'R', 'a'), preserve: set.has('p', 'a'), follow: !set.has('d', 'P', 'a', 'r', 'R'), force: set.has('f'),
		log: c.verbose(set),
	}
	do := func(from, to string) error { return c.copyTree(ctx, from, to, how) }
	if set.has('T') {
		if len(names) != 2 {
			return usageError("with -T: one file and one target")
		}
		return do(names[0], names[1])
	}
	return c.eachTarget(names, do)
}

// eachTarget calls do with each source and its destination, as cp and mv determine them. The last name is the target; if it is
// a directory, the sources go into it.
func (c call) eachTarget(names []string, do func(from, to string) error) error {
	if len(names) < 2 {
		return usageError("FILE TARGET, or FILE… DIRECTORY")
	}
	files := names[:len(names)-1]
	target := names[len(names)-1]
	if target == "" { // for example, the output of a failed mktemp
		return &fs.PathError{Op: "into", Path: `""`, Err: syscall.ENOENT}
	}
	info, err := os.Stat(c.path(target))
	into := err == nil && info.IsDir()
	if !into && (len(files) > 1 || (strings.HasSuffix(target, "/") && err == nil)) {
		return &fs.PathError{Op: "into", Path: target, Err: syscall.ENOTDIR}
	}
	var errs []error
	for _, file := range files {
		to := target
		if into {
			to = below(target, filepath.Base(file))
		}
		errs = append(errs, do(file, to))
	}
	return errors.Join(errs...)
}

// copyOptions says how to copy.
type copyOptions struct {
	tree     bool // directories too
	follow   bool // a link's target, not the link
	preserve bool // modes, owners and times
	force    bool // it replaces a target that cannot be opened

	log io.Writer
}

func (c call) copyTree(ctx context.Context, source, target string, how copyOptions) error {
	from := c.path(source)
	to := c.path(target)
	if err := ctx.Err(); err != nil {
		return err
	}
	stat := os.Lstat
	if how.follow {
		stat = os.Stat
	}
	info, err := stat(from)
	if err != nil {
		return err
	}
	if _, missing := os.Lstat(to); !info.IsDir() || (how.tree && missing != nil) {
		fmt.Fprintf(how.log, "'%s' -> '%s'\n", source, target)
	}
	switch {
	case info.IsDir():
		return c.copyDir(ctx, source, target, info, how)
	case info.Mode()&fs.ModeSymlink != 0:
		link, err := os.Readlink(from)
		if err != nil {
			return err
		}
		if err := os.Remove(to); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return os.Symlink(link, to)
	case !info.Mode().IsRegular():
		return unsupportedError("the special file " + source)
	}
	return copyFile(ctx, from, to, info, how)
}

func (c call) copyDir(ctx context.Context, source, target string, info fs.FileInfo, how copyOptions) error {
	from := c.path(source)
	to := c.path(target)
	if !how.tree {
		return fmt.Errorf("%s is a directory, and -r was not given", from)
	}
	if rel, err := filepath.Rel(from, to); err == nil && filepath.IsLocal(rel) {
		return fmt.Errorf("%s cannot be copied into itself, %s", from, to)
	}
	err := os.Mkdir(to, 0o700|info.Mode().Perm())
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	made := err == nil
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	var errs []error
	for _, e := range entries {
		errs = append(errs, c.copyTree(ctx, below(source, e.Name()), below(target, e.Name()), how))
	}
	switch {
	case how.preserve:
		errs = append(errs, preserve(to, info))
	case made && info.Mode().Perm()&0o700 != 0o700:
		errs = append(errs, os.Chmod(to, info.Mode().Perm()))
	}
	return errors.Join(errs...)
}

func copyFile(ctx context.Context, from, to string, info fs.FileInfo, how copyOptions) (err error) {
	if there, err := os.Stat(to); err == nil && os.SameFile(info, there) {
		return fmt.Errorf("%s and %s are the same file", from, to)
	}
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, info.Mode().Perm())
	if err != nil && how.force && !errors.Is(err, syscall.EISDIR) && syscall.Unlink(to) == nil {
		out, err = os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm())
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	// Copy in large chunks, which allows cancellation and still lets the kernel do the copying.
	const slice = 64 << 20
	for {
		if err := ctx.Err(); err != nil {
			return err
		}
		if _, err := io.CopyN(out, in, slice); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
	}
	if !how.preserve {
		return nil
	}
	return preserve(to, info)
}

// preserve gives a copy the owner, the mode and the time of its source.
func preserve(path string, source fs.FileInfo) error {
	owner := source.Sys().(*syscall.Stat_t)
	_ = os.Chown(path, int(owner.Uid), int(owner.Gid)) // cp also goes on if it lacks the privilege
	return errors.Join(os.Chmod(path, source.Mode().Perm()), os.Chtimes(path, source.ModTime(), source.ModTime()))
}
