package runbook

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
)

// CalledScript is a shell script that a runbook starts or sources, or the installed runbook itself.
type CalledScript struct {
	Path   string // its path on the drill's machines
	Name   string // shown in FILE:LINE locations: the user's file, relative to the root of the runbook's project
	Source string
	// Recovers is true if the script performs recovery steps. It is false for an etcdctl wrapper or a stub of a missing
	// program, whose failures are attributed to the calling line.
	Recovers bool
}

// findScripts sets Scripts.
func (r *Runbook) findScripts(c *layout.Cluster) {
	if r.Installed != "" {
		r.Scripts = []CalledScript{{Path: r.Installed, Name: r.Name, Source: r.Source, Recovers: true}}
	}

	start := r.start()
	start.Values = r.Options.Env
	for _, f := range r.Kind.calls(start, c).Files {
		script := CalledScript{Path: f.Path, Name: f.Name, Source: f.Text}
		if f.From != "" {
			script.Name = r.nameOfClusterFile(c, layout.File{From: f.From})
		}
		startsEtcd := slices.ContainsFunc(c.Members, func(m layout.Member) bool { return slices.Contains(m.Sources, f.From) })
		if script.Name == "" || script.Name == r.Name || f.Path == r.Installed || startsEtcd {
			continue
		}
		if _, isScript := KindOf(f.Path).(*Script); isScript {
			script.Recovers, _ = memo.Get(c.Cache, script.Path, script, func() (bool, error) { return recovers(script), nil })
			r.Scripts = append(r.Scripts, script)
		}
	}
}

// recovers reports whether a script changes something with a known program, and is not itself a wrapper or stub of such a
// program.
func recovers(script CalledScript) bool {
	if slices.Contains([]string{"etcd", "etcdctl", "etcdutl", "kubectl", "kubeadm", "systemctl", "docker"}, path.Base(script.Path)) {
		return false
	}
	return slices.ContainsFunc(shellscan.Calls(starter.Outline(script.Source)), func(c shellscan.Call) bool {
		changesMembers := strings.HasPrefix(c.Subcommand, "member ") && !c.ReadOnly()
		return changesMembers || c.Is(shellscan.RestoresSnapshot, shellscan.Stops, shellscan.Starts, shellscan.Restarts,
			shellscan.Kills, shellscan.Moves, shellscan.Removes, shellscan.Edits, shellscan.ChangesOwner)
	})
}

// LibraryLines returns the locations, as FILE:LINE, of the code in a starter's library that the user has not edited.
func (r *Runbook) LibraryLines() map[string]bool {
	lines := map[string]bool{}
	for _, script := range append([]CalledScript{{Name: r.Name, Source: r.Source}}, r.Scripts...) {
		outline := strings.Split(starter.Outline(script.Source), "\n")
		for i, line := range strings.Split(script.Source, "\n") {
			if line != outline[i] {
				lines[location.Format(script.Name, i+1)] = true
			}
		}
	}
	return lines
}

// Read returns the content of the file named in a FILE:LINE location: one of Scripts, or a file of the runbook's project.
func (r *Runbook) Read(name string) ([]byte, error) {
	for _, script := range r.Scripts {
		if script.Name == name && script.Recovers {
			return []byte(script.Source), nil
		}
	}
	return r.Files.Read(name)
}

// WithScriptNames replaces the paths of Scripts in an interpreter's message by their names.
func (r *Runbook) WithScriptNames(message string) string {
	var pairs []string
	for _, script := range r.Scripts {
		pairs = append(pairs, script.Path, script.Name)
	}
	return strings.NewReplacer(pairs...).Replace(message)
}
