package preview

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/calls"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// checkLocation warns if the runbook would start on the wrong machine, or in the wrong directory.
func (r *review) checkLocation() {
	rb := r.runbook
	on := "" // the likely value of --on, assumed now so that the next dry run has no new warnings
	if rb.Options.On == "" && rb.IsLocalScript() {
		on = r.cluster.Members[0].Hostname
	}
	if owners := rb.InstalledOn(r.cluster); len(owners) > 0 && rb.Options.On == "" && !r.kind.Proposes {
		w := reports.PlanWarning{Kind: "directory", Problem: "the workstation runs a copy of the runbook, although it is installed on"}
		w.Hint = "to run it where it is installed, pass --on " + owners[0] + " or --on each"
		r.warn(w, words.And(owners), "")
	}
	r.checkWorkdirExists()

	misplaced := rb.CallsWith(r.cluster, on, "").Misplaced
	if len(misplaced) == 0 {
		return
	}
	advice := "if the runbook finds its files relative to its own path, put it at that path in the cluster's directory; otherwise correct the path"
	if dir := r.findWorkdir(on, misplaced); dir != "" {
		advice = "pass --workdir " + words.Quote(dir)
		r.proposed = append(r.proposed, reports.PlanFlag{Name: "workdir", Value: dir})
	}
	for _, file := range misplaced {
		w := reports.PlanWarning{Kind: "directory", Problem: "the runbook looks in the wrong directory for", Hint: advice}
		if file.Name == "" {
			w = reports.PlanWarning{Kind: "compose", Problem: "Compose does not find the project in", Hint: advice}
		}
		r.warn(w, path.Join(file.Dirs[0], file.Name), file.By.Place(file.By.Program()))
	}
}

// findWorkdir returns a working directory with which the runbook finds all its files, or "".
func (r *review) findWorkdir(on string, misplaced []calls.Misplaced) string {
	const maxTries = 8
	dirs := misplaced[0].Dirs
	for _, dir := range dirs[:min(len(dirs), maxTries)] {
		if len(r.runbook.CallsWith(r.cluster, on, dir).Misplaced) == 0 {
			return dir
		}
	}
	return ""
}

// checkWorkdirExists warns of a --workdir that neither the cluster's files nor Debian create.
func (r *review) checkWorkdirExists() {
	rb := r.runbook
	for _, host := range rb.Hosts {
		known := []string{runbook.Dir, "/root", "/tmp", "/srv", "/mnt", "/etc", "/usr/local/bin", "/var/tmp", "/home/" + r.cluster.SSHUser}
		known = append(known, r.cluster.BackupLocations()...)
		for _, f := range r.cluster.FilesOf(host) {
			known = append(known, f.Path)
		}
		machine := "the workstation"
		if host != "" {
			machine = "a host"
			known = append(known, r.cluster.Members[0].DataDir)
		}

		dir := strings.TrimSuffix(rb.WorkdirOn(host), "/") + "/"
		exists := slices.ContainsFunc(known, func(name string) bool { return strings.HasPrefix(name+"/", dir) })
		if !exists && !strings.HasPrefix(dir, runbook.Dir+"/") {
			w := reports.PlanWarning{Kind: "directory", Problem: "unless the image creates it, " + machine + " lacks the working directory"}
			w.Hint = "correct --workdir or --on, or copy a file from the working directory into the cluster's directory"
			r.warn(w, rb.Workdir, "")
		}
	}
}
