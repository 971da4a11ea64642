//go:build linux

package shell

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mvdan.cc/sh/v3/interp"
)

// listFiles is ls [-1aAdil] [FILE…], one name a line.
func listFiles(ctx context.Context, c call) error {
	set, names, err := options(c.args, "1aAdil", nil)
	if err != nil {
		return err
	}
	if len(names) == 0 {
		names = []string{"."}
	}
	var errs []error
	var files, dirs []entry
	for _, name := range slices.Sorted(slices.Values(names)) {
		errs = append(errs, ctx.Err())
		info, err := os.Lstat(c.path(name))
		if err == nil && info.Mode()&fs.ModeSymlink != 0 && !set.has('l', 'd') {
			info, err = os.Stat(c.path(name))
		}
		switch {
		case err != nil:
			errs = append(errs, err)
		case !info.IsDir() || set.has('d'):
			files = append(files, entry{name, c.path(name), info})
		default:
			dirs = append(dirs, entry{name, c.path(name), info})
		}
	}
	errs = append(errs, c.list(files, set))
	for i, dir := range dirs {
		if len(names) > 1 {
			fmt.Fprintf(c.stdout, "%s%s:\n", strings.Repeat("\n", min(1, i+len(files))), dir.name)
		}
		errs = append(errs, c.listDir(dir.path, set))
	}
	return errors.Join(errs...)
}

// entry is a file that ls lists.
type entry struct {
	name, path string
	info       fs.FileInfo
}

func (e entry) stat() *syscall.Stat_t { return e.info.Sys().(*syscall.Stat_t) }

func (c call) listDir(dir string, set flags) error {
	found, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	var names []string
	if set.has('a') {
		names = append(names, ".", "..")
	}
	for _, e := range found {
		if set.has('a', 'A') || !strings.HasPrefix(e.Name(), ".") {
			names = append(names, e.Name())
		}
	}
	var entries []entry
	var sectors int64
	for _, name := range names {
		e := entry{name: name, path: below(dir, name)}
		if e.info, err = os.Lstat(e.path); errors.Is(err, fs.ErrNotExist) {
			continue // it went away meanwhile
		} else if err != nil {
			return err
		}
		entries = append(entries, e)
		sectors += e.stat().Blocks
	}
	if set.has('l') {
		fmt.Fprintln(c.stdout, "total", (sectors+1)/2)
	}
	return c.list(entries, set)
}

func (c call) list(entries []entry, set flags) error {
	for _, e := range entries {
		line := e.name
		if set.has('l') {
			line = e.long()
		}
		if set.has('i') {
			line = fmt.Sprint(e.stat().Ino, " ", line)
		}
		if _, err := fmt.Fprintln(c.stdout, line); err != nil {
			return err
		}
	}
	return nil
}

// long returns the fields of ls -l, without aligning them.
func (e entry) long() string {
	const halfYear = 4383 * time.Hour
	owner := fmt.Sprint(e.stat().Uid)
	group := fmt.Sprint(e.stat().Gid)
	if u, err := user.LookupId(owner); err == nil {
		owner = u.Username
	}
	if g, err := user.LookupGroupId(group); err == nil {
		group = g.Name
	}
	modified := e.info.ModTime().UTC().Format("Jan _2 15:04")
	if age := time.Since(e.info.ModTime()); age < 0 || age > halfYear {
		modified = e.info.ModTime().UTC().Format("Jan _2  2006")
	}
	kind := map[fs.FileMode]string{
		0: "-", fs.ModeDir: "d", fs.ModeSymlink: "l", fs.ModeNamedPipe: "p", fs.ModeSocket: "s", fs.ModeDevice: "b", fs.ModeDevice | fs.ModeCharDevice: "c",
	}[e.info.Mode().Type()]
	line := fmt.Sprintf("%s%s %d %s %s %d %s %s", kind, e.info.Mode().Perm().String()[1:], e.stat().Nlink, owner, group, e.info.Size(), modified, e.name)
	if target, err := os.Readlink(e.path); err == nil {
		line += " -> " + target
	}
	return line
}

const findUsage = unsupportedError(`other calls than: find [PATH…] [-maxdepth N] [-type f|d|l] [-name GLOB] [-perm OCTAL] [-print | -exec COMMAND [ARG]… ;]`)

// search holds the parsed arguments of find.
type search struct {
	paths []string
	depth int // -1: any
	kind  string
	glob  string
	perm  int // -1: any
	exec  []string
}

func parseFind(args []string) (search, error) {
	s := search{depth: -1, perm: -1}
	for len(args) > 0 && !strings.HasPrefix(args[0], "-") && args[0] != "!" && args[0] != "(" {
		s.paths = append(s.paths, args[0])
		args = args[1:]
	}
	if len(s.paths) == 0 {
		s.paths = []string{"."}
	}
	seen := map[string]bool{}
	for len(args) > 0 {
		test := args[0]
		args = args[1:]
		if seen[test] || seen["-print"] || seen["-exec"] { // a search has one value for each test, and acts after all of them
			return s, findUsage
		}
		seen[test] = true
		if test == "-print" {
			continue
		}
		if len(args) == 0 {
			return s, findUsage
		}
		var err error
		switch test {
		case "-maxdepth":
			var depth uint64
			depth, err = strconv.ParseUint(args[0], 10, 31)
			s.depth = int(depth)
		case "-type":
			s.kind = args[0]
		case "-name":
			s.glob = args[0]
			if s.glob == "" || strings.Contains(s.glob, "[!") || strings.Contains(s.glob, "[:") { // filepath.Match reads these differently
				return s, findUsage
			}
			_, err = filepath.Match(s.glob, "")
		case "-perm":
			var perm uint64
			perm, err = strconv.ParseUint(args[0], 8, 9)
			s.perm = int(perm)
		case "-exec":
			end := slices.Index(args, ";")
			if end < 1 {
				return s, findUsage
			}
			s.exec = args[:end]
			args = args[end:]
		default:
			return s, findUsage
		}
		if err != nil || (seen["-type"] && !slices.Contains([]string{"f", "d", "l"}, s.kind)) {
			return s, findUsage
		}
		args = args[1:]
	}
	return s, nil
}

func (s search) matches(name string, info fs.FileInfo) bool {
	kind := map[fs.FileMode]string{0: "f", fs.ModeDir: "d", fs.ModeSymlink: "l"}[info.Mode().Type()]
	named := true
	if s.glob != "" {
		named, _ = filepath.Match(s.glob, filepath.Base(name)) // parseFind has validated the pattern
	}
	return named && (s.kind == "" || s.kind == kind) && (s.perm < 0 || s.perm == int(info.Mode().Perm()))
}

// findFiles implements the subset of find in findUsage. As in other implementations, a failed -exec command does not make find
// fail.
func findFiles(ctx context.Context, c call) error {
	s, err := parseFind(c.args)
	if err != nil {
		return err
	}
	var errs []error
	for _, path := range s.paths {
		errs = append(errs, s.walk(ctx, c, path, 0))
	}
	return errors.Join(errs...)
}

func (s search) walk(ctx context.Context, c call, name string, depth int) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	info, err := os.Lstat(c.path(name))
	if errors.Is(err, fs.ErrNotExist) && depth > 0 {
		return nil // it went away meanwhile
	}
	if err != nil {
		return err
	}
	if s.matches(name, info) {
		if err := s.act(ctx, c, name); err != nil {
			return err
		}
	}
	if !info.IsDir() || (s.depth >= 0 && depth >= s.depth) {
		return nil
	}
	entries, err := os.ReadDir(c.path(name))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var errs []error
	for _, e := range entries {
		errs = append(errs, s.walk(ctx, c, below(name, e.Name()), depth+1))
	}
	return errors.Join(errs...)
}

func (s search) act(ctx context.Context, c call, name string) error {
	if s.exec == nil {
		_, err := fmt.Fprintln(c.stdout, name)
		return err
	}
	args := make([]string, len(s.exec))
	for i, arg := range s.exec {
		args[i] = strings.ReplaceAll(arg, "{}", name)
	}
	err := c.exec(ctx, args)
	if errors.As(err, new(interp.ExitStatus)) {
		return nil
	}
	return err
}
