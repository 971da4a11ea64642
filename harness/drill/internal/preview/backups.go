package preview

import (
	"bytes"
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/reports"
)

// datedBackup matches the path of a backup with a date in its name, such as an example in a Markdown runbook.
var datedBackup = lazyregexp.New(`^/[\w./:-]*20\d\d[-_]?[01]\d[-_]?[0-3]\d[\w./:-]*\.(db|snap|snapshot|gz|tgz|xz|zst|zip|tar)$`)

// backupFlags proposes to replace each backup that a Markdown runbook restores, and that the drill will not have.
func (r *review) backupFlags() (flags []reports.PlanFlag) {
	rb := r.runbook
	found := rb.ProposedCalls(r.cluster)
	seen := map[string]bool{}
	for _, c := range found.Calls {
		call := shellscan.Lookup(c.Argv)
		at := slices.IndexFunc(c.Argv, r.isMissingBackup)
		if at < 0 || call.UsesDocker() { // a container has other paths
			continue
		}

		file := c.Argv[at]
		isCreated := call.Subcommand == "snapshot save" || found.Installs[path.Base(file)] != nil
		if call.Is(shellscan.RestoresSnapshot) && !isCreated && !seen[file] && strings.Contains(rb.Source, file) {
			flags = append(flags, reports.PlanFlag{Name: "set", Value: file + "=" + cmp.Or(rb.ProposedBackup, page.FillIn)})
		}
		seen[file] = seen[file] || isCreated || call.Is(shellscan.RestoresSnapshot)
	}
	return flags
}

// isMissingBackup reports whether file names a backup that will not exist in the drill. That is a path with a date in it, or
// the drill's usual backup path if the user's own job runs instead and does not write there.
func (r *review) isMissingBackup(file string) bool {
	c := r.cluster
	if file != c.Backup {
		return datedBackup.MatchString(file)
	}
	if c.Job == nil {
		return false
	}
	if !slices.ContainsFunc(c.Job.Files, func(dir string) bool { return strings.HasPrefix(file, dir) }) {
		return true
	}

	// The job may write this file, or link it to its newest one.
	stem, _, _ := strings.Cut(path.Base(file), ".")
	return c.Job.InKubernetes == nil && !slices.ContainsFunc(c.Hosts(), func(m layout.Member) bool { return jobMentions(m.Job, stem) })
}

func jobMentions(job *layout.HostJob, word string) bool {
	if job == nil {
		return false
	}
	return slices.ContainsFunc(job.Commands, func(c layout.JobCommand) bool { return strings.Contains(c.Text, word) }) ||
		slices.ContainsFunc(job.Scripts, func(f layout.File) bool { return bytes.Contains(f.Content, []byte(word)) })
}
