package preview

import (
	"context"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/preview/etcdhelp"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// maxNamed is how many files or lines a sentence names.
const maxNamed = 3

// review collects the warnings about a cluster and a runbook.
type review struct {
	result  reports.PlanReview
	cluster *layout.Cluster
	runbook *runbook.Runbook // nil if the drill has none
	kind    runbook.Preview  // the details that depend on the kind of runbook
	images  realhost.Images
	etcd    *etcdhelp.Server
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
		r.checkWorkdirExists()
		r.propose()
	}
	if r.etcd.Err != nil {
		r.unchecked("etcd's flags: %v", r.etcd.Err)
	}
	return r.result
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
