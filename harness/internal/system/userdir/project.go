package userdir

import (
	"os"
	"path/filepath"
	"slices"
)

// projectFiles are at the top of a project in "Sample Ansible setup" of Ansible's manual.
var projectFiles = []string{"roles", "group_vars", "inventory", "inventories", "inventory.ini", "inventory.yml", "inventory.yaml"}

// ProjectRoot returns the directory from which the files in dir are meant to be run. Searching upward, it prefers the nearest
// directory with ansible.cfg, and then the nearest with roles or an inventory. Failing that, it returns the repository root if
// dir is its bin, scripts or playbooks directory, and otherwise dir.
func ProjectRoot(dir string) string {
	var candidates []string
	for at := dir; !tooWide(at); at = filepath.Dir(at) {
		candidates = append(candidates, at)
		if hasAny(at, ".git") {
			break
		}
	}
	if at := slices.IndexFunc(candidates, func(dir string) bool { return hasAny(dir, "ansible.cfg") }); at >= 0 {
		return candidates[at]
	}
	if n := len(candidates); n > 2 && !hasAny(candidates[n-1], ".git") {
		candidates = candidates[:2] // outside a repository, a match further up may be a coincidence
	}
	if at := slices.IndexFunc(candidates, func(dir string) bool { return hasAny(dir, projectFiles...) }); at >= 0 {
		return candidates[at]
	}
	if len(candidates) == 2 && hasAny(candidates[1], ".git") && slices.Contains([]string{"bin", "scripts", "playbooks"}, filepath.Base(dir)) {
		return candidates[1]
	}
	return dir
}

func hasAny(dir string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	})
}
