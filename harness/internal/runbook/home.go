package runbook

import (
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// absoluteRoles matches the first directory of roles_path in ansible.cfg, if it is absolute.
var absoluteRoles = lazyregexp.New(`(?m)^roles_path\s*[=:]\s*(/[^\s:]+)`)

// Home returns the absolute path at which an Ansible project expects to be installed. This is the parent of an absolute
// roles_path in ansible.cfg, or else the project's path on this machine. It returns "" if there is no ansible.cfg.
func (r *Runbook) Home() string {
	if !r.has("ansible.cfg") {
		return ""
	}
	config, _ := r.Files.Read("ansible.cfg") // a read error is reported later, when the files are copied
	if m := absoluteRoles.FindStringSubmatch(string(config)); m != nil && r.has(path.Base(m[1])) {
		return path.Dir(path.Clean(m[1]))
	}
	return r.Files.Dir
}

// has reports whether a file or a directory is copied with the runbook.
func (r *Runbook) has(name string) bool {
	return slices.ContainsFunc(r.Files.Files, func(f userdir.File) bool { return f.Name == name })
}
