package scope

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/lack"
)

// inOtherDirectory reports whether a runbook may have missed a file only because the drill started it in the wrong directory,
// or at the wrong path. It returns the file's relative name.
func (s Scope) inOtherDirectory(l harness.Lack) (name string, ok bool) {
	if !s.mayStartElsewhere(l.Name) {
		return "", false
	}
	name = path.Clean(l.Name)
	for _, near := range []string{s.Workdir, s.CopiedTo, path.Dir(s.CopiedTo)} {
		if near != "" {
			name = strings.TrimPrefix(name, near+"/")
		}
	}

	if name == lack.ComposeFile {
		return name, true
	}
	if l.Host == "" || path.IsAbs(name) {
		return "", false
	}
	isWrittenOut := path.IsAbs(l.Name) && slices.ContainsFunc(s.Calls, func(c shellscan.Call) bool { return strings.Contains(c.Text, l.Name) })
	dirs := slices.Concat(s.Cluster.DirsWith(name), s.Cluster.DirsWith(path.Dir(name)))
	wasThere := slices.ContainsFunc(dirs, func(dir string) bool { return path.Join(dir, name) == s.absolute(l.Name) })
	return name, len(dirs) > 0 && !isWrittenOut && !wasThere
}

func (s Scope) absolute(name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(s.Workdir, name)
}

// mayStartElsewhere reports whether the runbook's directory on the user's nodes may differ from that in the drill.
func (s Scope) mayStartElsewhere(missed string) bool {
	usesOwnPath := slices.ContainsFunc(s.Calls, shellscan.Call.ReadsOwnPath)
	changesDirectory := slices.ContainsFunc(s.Calls, func(c shellscan.Call) bool { return c.Program == "cd" && !c.Substituted })
	choosesDirectory := slices.ContainsFunc(s.Calls, func(c shellscan.Call) bool {
		return c.Host != "" || (c.Program == "cd" && strings.HasPrefix(shellscan.Last(c.Args), "/"))
	})

	switch {
	case usesOwnPath && !s.Installed && path.IsAbs(missed):
		return true
	case choosesDirectory:
		return false
	case usesOwnPath && changesDirectory:
		return !s.Installed
	}
	return !s.WorkdirGiven
}
