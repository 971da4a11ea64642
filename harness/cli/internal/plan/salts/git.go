package salts

import (
	"context"
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/repository"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
)

var (
	errUncommitted = errors.New("not all of them are committed")
	// A submodule may have fewer readers than the plan and its salt.
	errInSubmodule = errors.New("one of those with a password is in a submodule")
)

// CheckCommitted returns nil if the last commit of a plan's repository has the plan and these files as they are now. Its error
// completes a sentence about them, and may be repository.ErrNoGit.
//
// It compares the bytes, because `git status` also accepts a file that a filter encrypts, or that is assumed to be unchanged.
// A file in a submodule is compared with the commit of that submodule which the last commit names.
func CheckCommitted(ctx context.Context, plan string, files []string) error {
	err := compareWithCommit(ctx, append([]string{plan}, files...))
	if err == nil || errors.Is(err, repository.ErrNoGit) || errors.Is(err, errInSubmodule) {
		return err
	}
	return errUncommitted // also without a repository, or without a commit
}

// compareWithCommit uses the repository of the first file.
func compareWithCommit(ctx context.Context, files []string) error {
	var paths []string
	for _, file := range files {
		path, err := repository.Resolve(file)
		if err != nil {
			return err
		}
		paths = append(paths, path)
	}
	dir := filepath.Dir(paths[0])
	committed, err := committedObjects(ctx, dir, paths)
	if err != nil {
		return err
	}
	out, err := repository.Git(ctx, dir, strings.Join(paths, "\n"), "hash-object", "--no-filters", "--stdin-paths")
	objects := strings.Fields(out)
	if err != nil || len(objects) != len(paths) {
		return errUncommitted
	}

	for i, path := range paths {
		if committed[path] != objects[i] {
			return errUncommitted
		}
	}
	return nil
}

// committedObjects returns the object ID of each file in the last commit, by its absolute path. Of the submodules, it reads those
// that contain one of the paths.
func committedObjects(ctx context.Context, dir string, paths []string) (map[string]string, error) {
	root, err := repository.Git(ctx, dir, "", "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, err
	}
	return objectsOfCommit(ctx, root, "HEAD", paths)
}

func objectsOfCommit(ctx context.Context, root, commit string, paths []string) (map[string]string, error) {
	tree, err := repository.Git(ctx, root, "", "ls-tree", "-r", "-z", "--full-tree", commit)
	if err != nil {
		return nil, err
	}

	objects := map[string]string{}
	for entry := range strings.SplitSeq(tree, "\x00") {
		header, name, _ := strings.Cut(entry, "\t")
		path := filepath.Join(root, name)
		if _, object, isFile := strings.Cut(header, " blob "); isFile {
			objects[path] = object
		}
		if _, pinned, isSubmodule := strings.Cut(header, " commit "); isSubmodule && containsAny(path, paths) {
			inner, err := objectsOfCommit(ctx, path, pinned, paths)
			if err != nil {
				return nil, err
			}
			if slices.ContainsFunc(paths, func(file string) bool { return inner[file] != "" && mayHavePassword(file) }) {
				return nil, errInSubmodule
			}
			maps.Copy(objects, inner)
		}
	}
	return objects, nil
}

func mayHavePassword(path string) bool {
	content, err := wholefile.Read(path)
	text := string(content)
	return err != nil || password.Mask(text) != text || len(password.SecretLines(path, text)) > 0
}

func containsAny(dir string, paths []string) bool {
	return slices.ContainsFunc(paths, func(path string) bool { return strings.HasPrefix(path, dir+string(filepath.Separator)) })
}
