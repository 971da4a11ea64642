package runbook

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// findProject extends r.Files from the runbook's directory to its whole project if needed, and makes r.Name relative to the new
// root.
func (r *Runbook) findProject(omit []string) error {
	if r.Options.Root != "" {
		if err := r.widen(r.Options.Root, omit); err != nil {
			return hint.ForOptions(fmt.Errorf("--project-root: %w", err), "project-root")
		}
		return nil
	}
	root := userdir.ProjectRoot(r.Files.Dir)
	if root == r.Files.Dir || !r.reachesUp(root) {
		return nil
	}
	if name := r.Neighbour(); name != "" {
		r.Files.Note = fmt.Sprintf("the runbook runs from its own directory, because it refers to %s there; override this with --project-root %s", name,
			words.Quote(root))
	} else if err := r.widen(root, omit); err != nil {
		r.Files.Note = "only the runbook's own directory is copied: " + words.FirstLine(err.Error())
	}
	return nil
}

// widen replaces the files of the runbook's own directory by those of a directory above it.
func (r *Runbook) widen(root string, omit []string) error {
	resolved, err := userdir.Resolve(root)
	if err != nil {
		return err
	}
	name, err := filepath.Rel(resolved, filepath.Join(r.Files.Dir, r.Name))
	if err != nil || !filepath.IsLocal(name) || name == "." {
		return hint.Add(fmt.Errorf("%s does not contain the runbook %s", root, r.Name), "specify the directory from which you run the runbook")
	}
	files, err := r.lister.Holding(resolved, name, omit...)
	if err == nil {
		r.Files = files
		r.Name = name
	}
	return err
}

var (
	// pathInArgument matches the file in -ihosts, -e@vars.yml and --inventory=hosts.
	pathInArgument = lazyregexp.New(`^(?:--[\w-]+=|-\w)?(?:\w+=)?@?(.+)`)
	// pathInScript matches a word that may be a relative path.
	pathInScript = lazyregexp.New(`[\s=<@]["']?([\w.][\w./-]*)`)
	comments     = lazyregexp.New(`(?m)^\s*#.*`)
	// upward matches a path to a parent directory.
	upward = lazyregexp.New(`[\s/="']\.\.[/\s"')]|dirname.*dirname|\.parent\.parent`)
)

// namedPaths returns the words of the arguments and of the code that may be paths from the working directory.
func (r *Runbook) namedPaths() (names []string) {
	relative := strings.NewReplacer(Dir+"/", "./", "$PWD/", "./", "${PWD}/", "./", "$(pwd)/", "./")
	for _, arg := range r.Options.Args {
		if m := pathInArgument.FindStringSubmatch(relative.Replace(arg)); m != nil {
			names = append(names, m[1])
		}
	}
	for _, m := range pathInScript.FindAllStringSubmatch(relative.Replace(r.Kind.code(r.withHooks())), -1) {
		names = append(names, m[1])
	}
	return names
}

// reachesUp reports whether the runbook may need the files of a directory above its own.
func (r *Runbook) reachesUp(root string) bool {
	return r.UsesAnsible() || upward.MatchString(r.Kind.code(r.withHooks())) || slices.ContainsFunc(r.namedPaths(), func(name string) bool {
		info, err := os.Stat(filepath.Join(root, name))
		return err == nil && info.Mode().IsRegular() && path.Base(name) != r.Name
	})
}

// Neighbour returns a file next to the runbook that the runbook refers to by a relative path, or "". An executable with a bare
// name counts only if it is written as ./NAME.
func (r *Runbook) Neighbour() string {
	neighbours := map[string]bool{}
	for _, f := range r.Files.Files {
		if f.Name != r.Name {
			neighbours["./"+f.Name] = true
			neighbours[f.Name] = f.Mode.IsDir() || f.Mode&0o111 == 0 || strings.ContainsAny(f.Name, "./")
		}
	}
	for _, name := range r.namedPaths() {
		if neighbours[strings.TrimSuffix(name, "/")] {
			return name
		}
	}
	return ""
}

// UsesAnsible reports whether the runbook is a playbook, calls Ansible, or is in an Ansible project.
func (r *Runbook) UsesAnsible() bool {
	return r.Kind.usesAnsible(r.withHooks()) || r.has("ansible.cfg")
}
