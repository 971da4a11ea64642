package runbook

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// locate decides on which machines, at which path and in which directory the runbook runs.
func (r *Runbook) locate(c *layout.Cluster) (err error) {
	if r.Hosts, err = hostsOf(c, r.Options.On); err != nil {
		return hint.ForOptions(fmt.Errorf("--on: %w", err), "on")
	}

	r.StartHosts = slices.Clone(r.Hosts)
	r.Installed = r.installedPath(c)
	switch given := r.Options.Workdir; {
	case path.IsAbs(given):
		r.Workdir = path.Clean(given)
	case given != "":
		r.Workdir = path.Join(Dir, given)
		isGiven := func(f userdir.File) bool { return f.Mode.IsDir() && f.Name == path.Clean(given) }
		if r.Workdir != Dir && !slices.ContainsFunc(r.Files.Files, isGiven) {
			err := fmt.Errorf("--workdir: %s is not a directory inside %s", words.Quote(given), r.Files.Dir)
			return hint.ForOptions(hint.Add(err, "for a directory on your nodes, use an absolute path, such as /opt/etcd"), "workdir")
		}
	case r.Installed == "", slices.Contains(r.Hosts, ""): // the workstation's user needs a writable directory
		r.Workdir = Dir
	case strings.HasSuffix(r.Installed, "/"+r.Name): // its whole project is installed
		r.Workdir = path.Clean(strings.TrimSuffix(r.Installed, r.Name))
	default:
		r.Workdir = path.Dir(r.Installed)
	}
	return nil
}

// reachesOtherMachines matches the programs and libraries by which a script works on other machines.
var reachesOtherMachines = lazyregexp.New(`(?i)ssh|\b(scp|rsync|ansible|paramiko|fabric)\b`)

// IsLocal reports whether neither the runbook nor a script that it calls logs in to another machine.
func (r *Runbook) IsLocal() bool {
	logsIn := func(called CalledScript) bool {
		return reachesOtherMachines.MatchString(new(Script).code(called.Source))
	}
	return !reachesOtherMachines.MatchString(r.Kind.code(r.Source)) && !slices.ContainsFunc(r.Scripts, logsIn)
}

func (r *Runbook) isOwnFile(c *layout.Cluster, f layout.File) bool {
	return path.Base(f.Path) == path.Base(r.Name) && r.nameOfClusterFile(c, f) == r.Name
}

// nameOfClusterFile returns the path from the root of the runbook's project to a file in the cluster's directory. It
// returns "" for a built-in cluster.
func (r *Runbook) nameOfClusterFile(c *layout.Cluster, f layout.File) string {
	dir, err := userdir.Resolve(c.Name)
	if err != nil || slices.Contains(layout.Builtins, c.Name) {
		return ""
	}
	name, _ := filepath.Rel(r.Files.Dir, filepath.Join(dir, f.From)) // both paths are absolute
	return name
}

// installedPath returns the path at which the runbook is already installed on all machines that run it, or "". It always
// returns "" with --project-root, which requests a copy.
func (r *Runbook) installedPath(c *layout.Cluster) (found string) {
	if _, isPlaybook := r.Kind.(*Playbook); isPlaybook || r.Options.Root != "" {
		return ""
	}
	for _, host := range r.Hosts {
		files := c.FilesOf(host)
		at := slices.IndexFunc(files, func(f layout.File) bool { return r.isOwnFile(c, f) })
		if at < 0 {
			at = slices.IndexFunc(files, func(f layout.File) bool { return r.isCompleteCopy(f, files) })
		}
		if at < 0 || (found != "" && files[at].Path != found) {
			return ""
		}
		found = files[at].Path
	}
	return found
}

// isCompleteCopy reports whether the machine's file f is an installed copy of the runbook, with all its dependencies. Each
// project file that the runbook mentions, directly or through another file, must be on the machine with the same content and
// relative path. Because file names may be computed, any other file that exists in both places must be identical too.
func (r *Runbook) isCompleteCopy(f layout.File, all []layout.File) bool {
	if string(f.Content) != r.Source {
		return false
	}

	root := path.Join(path.Dir(f.Path), strings.Repeat("../", strings.Count(r.Name, "/")))
	compared := map[string]bool{r.Name: true}
	onMachine := map[string]bool{}
	for _, other := range all {
		onMachine[other.Path] = true
	}

	texts := []string{r.Kind.code(r.Source) + " " + strings.Join(slices.Concat(r.Options.Args, r.Options.Env, r.Options.Input), " ")}
	for i := 0; i < len(texts); i++ {
		for _, own := range r.Files.Files {
			matters := onMachine[path.Join(root, own.Name)] || strings.Contains(texts[i], path.Base(own.Name)) || hasPatternFor(texts[i], own.Name)
			if compared[own.Name] || own.Mode.IsDir() || !matters {
				continue
			}
			content, err := r.Files.Read(own.Name)
			isSame := func(other layout.File) bool {
				return other.Path == path.Join(root, own.Name) && bytes.Equal(other.Content, content)
			}
			if err != nil || !slices.ContainsFunc(all, isSame) {
				return false
			}
			compared[own.Name] = true
			texts = append(texts, string(content))
		}
	}

	text := strings.Join(texts, "\n")
	isLeftOver := func(other layout.File) bool {
		name, isInside := strings.CutPrefix(other.Path, root+"/")
		return isInside && !compared[name] && hasPatternFor(text, name)
	}
	return !slices.ContainsFunc(all, isLeftOver)
}

// hasPatternFor reports whether a text has a pattern such as steps/*.sh for the directory of a project's file.
func hasPatternFor(text, name string) bool {
	dir := path.Dir(name)
	return dir != "." && strings.Contains(text, path.Base(dir)+"/*")
}

// WorkdirOn returns the directory in which the runbook starts on a host, or on the workstation if host is "". If a Markdown
// runbook runs on both, --workdir applies only to the hosts.
func (r *Runbook) WorkdirOn(host string) string {
	isForHosts := slices.ContainsFunc(r.Hosts, func(other string) bool { return other != "" })
	if r.Options.Workdir == "" {
		isForHosts = r.Options.On != "" && r.Options.On != page.Workstation
	}
	if isForHosts != (host != "") {
		return Dir
	}
	return r.Workdir
}

// command returns the path by which a script or a playbook is started in its working directory.
func (r *Runbook) command() string {
	if r.Installed == "" && r.Workdir == Dir {
		return "./" + r.Name
	}
	return cmp.Or(r.Installed, path.Join(Dir, r.Name))
}
