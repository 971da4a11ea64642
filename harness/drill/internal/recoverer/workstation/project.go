package workstation

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/userdir"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// listProject sets the runbook's files, and its name among them.
func (r *Runbook) listProject(file string, omit []string) (err error) {
	if r.Files, err = userdir.Around(file, omit...); err != nil {
		return err
	}
	if r.options.Root != "" {
		if err := r.widen(r.options.Root, omit); err != nil {
			return fmt.Errorf("--project-root: %w", err)
		}
		return nil
	}
	root := userdir.ProjectRoot(r.Files.Dir)
	if root == r.Files.Dir {
		return nil
	}
	if name := r.neighbourMissingIn(root); name != "" {
		r.Files.Note = fmt.Sprintf("it runs from its own directory, because it names %s there; --project-root %s changes that", name, words.Quote(root))
	} else if err := r.widen(root, omit); err != nil {
		r.Files.Note = "only its own directory is copied: " + words.FirstLine(err.Error())
	}
	return nil
}

// widen replaces the files of the runbook's own directory by those of a directory above it.
func (r *Runbook) widen(root string, omit []string) error {
	resolved, err := userdir.Resolve(root)
	if err != nil {
		return err
	}
	name, err := filepath.Rel(resolved, filepath.Join(r.Files.Dir, r.name))
	if err != nil || !filepath.IsLocal(name) || name == "." {
		return hint.Add(fmt.Errorf("%s does not hold the runbook %s", root, r.name), "name the directory from which you run it")
	}
	files, err := userdir.Holding(resolved, name, omit...)
	if err == nil {
		r.Files, r.name = files, name
	}
	return err
}

var (
	// pathInArgument matches the file in -ihosts, -e@vars.yml and --inventory=hosts.
	pathInArgument = regexp.MustCompile(`^(?:--[\w-]+=|-\w)?(?:\w+=)?@?(.+)`)
	// pathInScript matches a word that may be a relative path.
	pathInScript = regexp.MustCompile(`[\s=<@]["']?([\w.][\w./-]*)`)
	comments     = regexp.MustCompile(`(?m)^\s*#.*`)
)

// neighbourMissingIn returns a file beside the runbook that it would not find from another directory, or "". A playbook
// finds its own neighbours from anywhere.
func (r *Runbook) neighbourMissingIn(root string) string {
	var matches [][]string
	for _, arg := range r.options.Args {
		matches = append(matches, pathInArgument.FindAllStringSubmatch(arg, 1)...)
	}
	if source, err := r.Files.Read(r.name); err == nil && kindOf(r.name) != Playbook {
		matches = append(matches, pathInScript.FindAllStringSubmatch(comments.ReplaceAllString(string(source), ""), -1)...)
	}
	neighbours := map[string]bool{}
	for _, f := range r.Files.Files {
		neighbours[f.Name] = f.Name != r.name
	}
	for _, m := range matches {
		if name := path.Clean(m[1]); neighbours[name] {
			if _, err := os.Stat(filepath.Join(root, name)); err != nil {
				return name
			}
		}
	}
	return ""
}

// UsesAnsible reports whether the runbook is a playbook, calls Ansible, or lies in a project of Ansible.
func (r *Runbook) UsesAnsible() bool {
	source, _ := r.Files.Read(r.name) // Load has read it
	return r.Kind == Playbook || strings.Contains(string(source), "ansible") ||
		slices.ContainsFunc(r.Files.Files, func(f userdir.File) bool { return f.Name == "ansible.cfg" })
}
