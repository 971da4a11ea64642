package salts

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const gitTimeout = 30 * time.Second

// AreCommitted reports whether the last commit of a plan's repository has the plan and these files as they are now. It returns
// false after any error.
//
// It compares the bytes, because `git status` also accepts a file that a filter encrypts, or that is assumed to be unchanged.
func AreCommitted(ctx context.Context, plan string, files []string) bool {
	ctx, cancel := context.WithTimeout(ctx, gitTimeout)
	defer cancel()

	paths, err := resolve(append([]string{plan}, files...))
	if err != nil {
		return false
	}
	dir := filepath.Dir(paths[0])
	committed, err := committedObjects(ctx, dir)
	if err != nil {
		return false
	}
	out, err := git(ctx, dir, strings.Join(paths, "\n"), "hash-object", "--no-filters", "--stdin-paths")
	objects := strings.Fields(out)
	if err != nil || len(objects) != len(paths) {
		return false
	}

	for i, path := range paths {
		if committed[path] != objects[i] {
			return false
		}
	}
	return true
}

// resolve returns absolute paths without links.
func resolve(files []string) (paths []string, err error) {
	for _, file := range files {
		path, err := filepath.Abs(file)
		if err != nil {
			return nil, err
		}
		if path, err = filepath.EvalSymlinks(path); err != nil {
			return nil, err
		}
		paths = append(paths, path)
	}
	return paths, nil
}

// committedObjects returns the object ID of each file in the last commit, by its absolute path.
func committedObjects(ctx context.Context, dir string) (map[string]string, error) {
	root, err := git(ctx, dir, "", "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, err
	}
	tree, err := git(ctx, dir, "", "ls-tree", "-r", "-z", "--full-tree", "HEAD")
	if err != nil {
		return nil, err
	}

	objects := map[string]string{}
	for entry := range strings.SplitSeq(tree, "\x00") {
		header, name, _ := strings.Cut(entry, "\t")
		if _, object, isFile := strings.Cut(header, " blob "); isFile {
			objects[filepath.Join(root, name)] = object
		}
	}
	return objects, nil
}

func git(ctx context.Context, dir, input string, args ...string) (string, error) {
	c := exec.CommandContext(ctx, "git", args...)
	c.Dir = dir
	c.Stdin = strings.NewReader(input)
	out, err := c.Output()
	return strings.TrimSuffix(string(out), "\n"), err
}
