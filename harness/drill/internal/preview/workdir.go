package preview

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/reports"
)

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
