package preview

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/preview/etcdhelp"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/workstation"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/calls"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// maxNamed is how many files or lines a sentence names.
const maxNamed = 3

// review collects the warnings about a cluster and a runbook.
type review struct {
	result   reports.PlanReview
	cluster  *layout.Cluster
	runbook  *runbook.Runbook // nil while the backup job is checked
	kind     runbook.Preview  // the details that depend on the kind of runbook
	images   realhost.Images
	etcd     *etcdhelp.Programs
	found    calls.Found // the calls of the job or the runbook that is being checked
	unread   []string
	proposed []reports.PlanFlag // suggested flags, in addition to those in kind.Page.Flags
}

// Review returns a summary and warnings for a cluster and a runbook, which may be nil. Problems that would stop a drill
// earliest come first.
func Review(ctx context.Context, c *layout.Cluster, rb *runbook.Runbook, images realhost.Images) reports.PlanReview {
	r := &review{cluster: c, images: images, etcd: etcdhelp.New(ctx, images.Etcd)}
	r.summarizeCluster()
	r.summarizeServices(ctx)
	r.summarizeIgnored()
	r.warnOfObstacles()
	r.checkMisplacedSettings(rb)
	r.checkVersion()
	r.checkSettings(ctx)
	r.checkConfiguration(ctx)
	r.checkStartImages(ctx)
	for _, host := range c.Hosts() {
		if host.Job != nil {
			r.checkCalls(ctx, calls.OfJob(host, c))
			for _, w := range host.Job.Warnings {
				r.warn(reports.PlanWarning{Kind: "backup", Problem: w.Problem, Hint: w.Hint}, w.Subject, w.Place)
			}
		}
	}
	r.checkCronJob(ctx)
	if rb != nil {
		r.runbook = rb
		r.kind = rb.Preview()
		r.summarizeRunbook()
		r.checkSyntax(ctx)
		r.checkCalls(ctx, rb.Calls(c))
		if len(r.kind.Page.Flags) > 0 { // the proposed flags may run more blocks, or run them on other machines
			r.checkCalls(ctx, rb.ProposedCalls(c))
		}
		r.checkLocation()
		r.checkBackupPaths()
		r.checkBackupHandover()
		r.propose(ctx)
	}
	if unread := r.unread; len(unread) > 0 {
		r.unchecked("the commands in %s, because only valid shell scripts are read", words.Few(unread, maxNamed, len(unread)))
	}
	if r.etcd.Err != nil {
		r.unchecked("etcd's commands and flags: %v", r.etcd.Err)
	}
	return r.result
}

// checkCalls warns of the calls of the backup job or of the runbook.
func (r *review) checkCalls(ctx context.Context, found calls.Found) {
	r.found = found
	r.checkEtcdCommands(ctx)
	r.checkPrograms(ctx)
	r.checkContainers(ctx)
	r.checkTargets()
	r.checkTerminal()
	for _, name := range found.Unread {
		if !slices.Contains(r.unread, name) {
			r.unread = append(r.unread, name)
		}
	}
}

// warnOfObstacles adds a warning with the number of problems that prevent a drill of this cluster. The command's final error
// lists them.
func (r *review) warnOfObstacles() {
	if o := r.cluster.Obstacles; o != nil {
		w := reports.PlanWarning{Kind: "obstacle", Problem: "a drill would reject this cluster because of", Hint: "see the error at the end"}
		r.warn(w, words.Count(len(o.List), "obstacle"), "")
	}
}

func (r *review) unchecked(format string, args ...any) {
	if line := words.FirstLine(fmt.Sprintf(format, args...)); !slices.Contains(r.result.Unchecked, line) {
		r.result.Unchecked = append(r.result.Unchecked, line)
	}
}

// warn adds a named item and its source location to a warning. Equal warnings and equal items are merged.
func (r *review) warn(w reports.PlanWarning, name, place string) {
	all := &r.result.Warnings
	at := slices.IndexFunc(*all, func(old reports.PlanWarning) bool { return old.Problem == w.Problem && old.Hint == w.Hint })
	if at < 0 {
		at = len(*all)
		*all = append(*all, w)
	}
	items := &(*all)[at].Items
	at = slices.IndexFunc(*items, func(old reports.PlanItem) bool { return old.Name == name })
	if at < 0 {
		at = len(*items)
		*items = append(*items, reports.PlanItem{Name: name})
	}
	if item := &(*items)[at]; place != "" && !slices.Contains(item.Places, place) {
		item.Places = append(item.Places, place)
	}
}

// checkSyntax reports the error of Ansible's own syntax check.
func (r *review) checkSyntax(ctx context.Context) {
	if r.kind.SyntaxCheck == nil {
		return
	}
	if !r.images.Workstation.Built {
		r.unchecked("the playbook's syntax and modules, because only the first drill builds the image with Ansible")
		return
	}
	switch message, place, err := workstation.CheckSyntax(ctx, r.runbook, r.cluster, r.images.Workstation); {
	case err != nil:
		r.unchecked("the playbook's syntax and modules: %v", err)
	case message == "":
		r.summarize("Ansible", "the syntax check passed")
	default:
		w := reports.PlanWarning{Kind: "ansible", Problem: "Ansible's syntax check fails:"}
		if strings.Contains(message, "couldn't resolve module") {
			message, _, _ = strings.Cut(message, ". This often")
			w.Hint = "to install a collection, run this in the playbook's directory: ansible-galaxy collection install -p collections NAME"
		}
		var passwords password.Masker
		r.runbook.LearnSecrets(&passwords)
		r.warn(w, passwords.Command(strings.TrimPrefix(message, "ERROR! ")), place)
	}
}
