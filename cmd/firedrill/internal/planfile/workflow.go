package planfile

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// workflowFor returns the workflow that runs the plan in dir, and its path relative to dir. GitHub reads workflows only at the
// root of a repository. The workflow of a subdirectory is named after it, so that a repository can have several plans.
func workflowFor(root, dir string) (name string, content []byte, err error) {
	content, err = example.ReadFile("example/github.yml")
	if err != nil {
		return "", nil, err
	}
	subdirectory, err := filepath.Rel(root, dir)
	if err != nil {
		return "", nil, err
	}

	title := "firedrill"
	if subdirectory != "." {
		title += "-" + strings.ReplaceAll(subdirectory, "/", "-")
		content = setValue(content, "\nname: ", "firedrill", title)
		content = setValue(content, "working-directory: ", ".", subdirectory)
	}

	name, err = filepath.Rel(dir, filepath.Join(root, ".github", "workflows", title+".yml"))
	return name, content, err
}

// setValue replaces the value of a key in YAML, and keeps the comments.
func setValue(yaml []byte, key, old, value string) []byte {
	return bytes.Replace(yaml, []byte(key+old), []byte(key+strconv.Quote(value)), 1)
}

// repositoryRoot returns the root of the Git repository that contains dir. Outside a repository it returns dir and false.
func repositoryRoot(dir string) (root string, found bool) {
	for root = dir; ; root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, ".git")); err == nil { // .git is a file in worktrees and submodules
			return root, true
		}
		if root == filepath.Dir(root) {
			return dir, false
		}
	}
}

// realPath returns the absolute path of a directory that may not exist yet, without symbolic links.
func realPath(dir string) (string, error) {
	if !filepath.IsAbs(dir) {
		// Resolve the links of the working directory first, because dir may begin with "..".
		working, err := os.Getwd()
		if err != nil {
			return "", err
		}
		if working, err = filepath.EvalSymlinks(working); err != nil {
			return "", err
		}
		dir = filepath.Join(working, dir)
	}

	dir = filepath.Clean(dir)
	resolved, err := filepath.EvalSymlinks(dir)
	if !errors.Is(err, fs.ErrNotExist) {
		return resolved, err
	}
	parent, err := realPath(filepath.Dir(dir))
	return filepath.Join(parent, filepath.Base(dir)), err
}
