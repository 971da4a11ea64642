package clusterimport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// statusNotFound is a shell's exit status for a missing program (POSIX, "Exit Status for Commands").
const statusNotFound = "127"

// readSudo finds sudo's PATH, or the reason why the ssh user cannot become root.
func (n *node) readSudo() {
	a, _ := n.shell.try(showSudoPath)
	switch {
	case a.ok():
		n.system.SudoPath = searchPath(a.text())
	case n.user == "root": // root needs no sudo
	case a.status == statusNotFound:
		n.system.Sudo = layout.SudoMissing
	case strings.Contains(a.complaint, "password is required"):
		n.system.Sudo = layout.SudoPassword
	default:
		n.system.Sudo = layout.SudoDenied
	}

	if n.system.Sudo.Fails() {
		n.note("`sudo -n` works in a drill, but fails here: %s", words.LastLine(a.complaint))
	}
	if n.system.SudoPath == "" {
		n.note("could not determine sudo's PATH; set system.sudo-path in %s", settingsFile)
	}
}

// findMissingPrograms records the programs of the starter runbooks that root does not find on a member.
func (n *node) findMissingPrograms() {
	if !n.hasEtcd() {
		return
	}
	missing := slices.Clone(layout.RequiredPrograms)
	if n.etcd.manifest != "" {
		missing = append(missing, layout.PodPrograms...)
	}

	for _, dir := range n.programDirsOfRoot() {
		a, _ := n.shell.try(listDir, dir)
		n.knowsMissing = n.knowsMissing || a.ok()
		names := strings.Split(a.output, "\n")
		missing = slices.DeleteFunc(missing, func(program string) bool { return slices.Contains(names, program) })
		if len(missing) == 0 {
			return
		}
	}
	if n.knowsMissing {
		n.system.Missing = missing
		n.note("root's PATH lacks %s, which starter runbooks use", words.And(missing))
	}
}

// programDirsOfRoot returns the directories in which a starter runbook finds programs.
func (n *node) programDirsOfRoot() []string {
	list := n.system.Path
	if n.user != "root" {
		list = cmp.Or(n.system.SudoPath, list)
	}
	dirs := []string{"/usr/bin", layout.ToolDir, "/bin"}
	for dir := range strings.SplitSeq(list, ":") {
		if dir != "" && !slices.Contains(dirs, dir) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}
