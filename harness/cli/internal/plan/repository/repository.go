package repository

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const gitTimeout = 30 * time.Second

// ErrNoGit means that the program git is not on the PATH.
var ErrNoGit = errors.New("git is missing")

// Root returns the root of the repository that contains an absolute directory. Outside a repository it returns dir and false.
func Root(dir string) (root string, found bool) {
	for root = dir; ; root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, ".git")); err == nil { // .git is a file in worktrees and submodules
			return root, true
		}
		if root == filepath.Dir(root) {
			return dir, false
		}
	}
}

// Git runs git in a directory, and returns its output without the last line break.
func Git(ctx context.Context, dir, input string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, gitTimeout)
	defer cancel()
	c := exec.CommandContext(ctx, "git", args...)
	c.Dir = dir
	c.Stdin = strings.NewReader(input)
	out, err := c.Output()

	var exit *exec.ExitError
	switch {
	case errors.Is(err, exec.ErrNotFound):
		err = ErrNoGit
	case errors.As(err, &exit):
		err = fmt.Errorf("git failed (%w): %s", err, words.FirstLine(string(exit.Stderr)))
	}
	return strings.TrimSuffix(string(out), "\n"), err
}

// Resolve returns the absolute path of an existing file, without links.
func Resolve(file string) (string, error) {
	path, err := filepath.Abs(file)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(path)
}

// Ignored returns those of some files that Git ignores and does not track. A file may be missing, or in no repository.
func Ignored(ctx context.Context, files []string) (ignored []string, _ error) {
	byRoot := map[string]map[string]string{} // the files by their names in each repository
	for _, file := range files {
		path, err := Resolve(file)
		if err != nil {
			continue
		}
		root, found := Root(filepath.Dir(path))
		if !found {
			continue
		}
		if byRoot[root] == nil {
			byRoot[root] = map[string]string{}
		}
		name, _ := filepath.Rel(root, path) // both are absolute
		byRoot[root][name] = file
	}

	for root, byName := range byRoot {
		args := []string{"--literal-pathspecs", "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--"}
		out, err := Git(ctx, root, "", slices.AppendSeq(args, maps.Keys(byName))...)
		if err != nil {
			return nil, err
		}
		for name := range strings.SplitSeq(out, "\x00") {
			if file, isAsked := byName[name]; isAsked {
				ignored = append(ignored, file)
			}
		}
	}
	slices.Sort(ignored)
	return ignored, nil
}
