package preview

import (
	"bytes"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// datedBackup matches the path of a backup with a date in its name, such as an example in a Markdown runbook.
var datedBackup = lazyregexp.New(`^/[\w./:-]*20\d\d[-_]?[01]\d[-_]?[0-3]\d[\w./:-]*\.(db|snap|snapshot|gz|tgz|xz|zst|zip|tar)$`)

// checkBackupPaths warns of the backups that the runbook or its options name, and that the drill will not have.
func (r *review) checkBackupPaths() {
	rb := r.runbook
	w := reports.PlanWarning{Kind: "backup", Problem: "the drill will have no backup at"}
	var seen []string

	texts := rb.Options.Texts()
	for _, option := range slices.Sorted(maps.Keys(texts)) {
		for _, text := range texts[option] {
			if file := text[strings.LastIndex(text, "=")+1:]; r.isMissingBackup(file) {
				w.Hint = "replace the path with " + runbook.Backup + ", which expands to the newest backup"
				r.warn(w, file, "--"+option)
				seen = append(seen, file)
			}
		}
	}

	found := rb.CallsWith(r.cluster, "", "")
	for _, c := range found.Calls {
		at := slices.IndexFunc(c.Argv, r.isMissingBackup)
		if at < 0 || c.Image != "" || shellscan.Lookup(c.Argv).UsesDocker() {
			continue // a container has other paths
		}
		file := c.Argv[at]
		call := shellscan.Lookup(c.Argv)
		if call.Subcommand == "snapshot save" {
			seen = append(seen, file)
		}
		if !call.Is(shellscan.RestoresSnapshot) || slices.Contains(seen, file) || found.Installs[path.Base(file)] != nil {
			continue
		}

		w.Hint = "make the runbook read the path from --arg or --env, and pass " + runbook.Backup + " for the newest backup"
		if r.kind.Proposes && strings.Contains(rb.Source, file) {
			set := reports.PlanFlag{Name: "set", Value: file + "=" + runbook.Backup}
			w.Hint = "pass --set " + words.Quote(set.Value)
			r.proposed = append(r.proposed, set)
		}
		r.warn(w, file, c.Place("restore"))
		seen = append(seen, file)
	}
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
