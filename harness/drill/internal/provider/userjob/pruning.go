package userjob

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob/jobtrace"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/traced"
)

// locatePruning records in f the script line that removed the backup. To find it, it takes a new backup and repeats the scene
// with tracing. This is skipped for a Pod, which cannot be traced while etcd is down and sees different paths than its node.
func (j *Job) locatePruning(ctx context.Context, h *history, s scene, f *harness.JobFailure) error {
	j.scheduler.pruning(f.Host).locate(f)
	scheduler, isOnHosts := j.scheduler.(*onHosts)
	hosts := j.hosts(ctx)
	at := slices.IndexFunc(hosts, func(host jobHost) bool { return host.machine.Name() == f.Host })
	if !isOnHosts || at < 0 || len(hosts[at].job.Scripts) == 0 {
		return nil
	}

	h.newest = nil
	a, err := j.tryIn(ctx, h, scene{age: 1})
	if err != nil || len(a.fresh) == 0 {
		return err
	}
	h.adopt(a)
	if err := h.arrange(ctx, s); err != nil {
		return err
	}

	env := []string{
		"FIREDRILL_BACKUP_DIRS=" + strings.Join(slices.DeleteFunc(slices.Clone(j.cluster.Job.Files), harness.InS3), ":"),
		fmt.Sprint("FIREDRILL_BACKUP_BYTES=", a.fresh[len(a.fresh)-1].content.size/2),
	}
	var run jobtrace.Run
	if f.InOutage {
		_, err = j.runInOutage(ctx, maxOutage+a.took, func() []result {
			var r result
			run, r.err = scheduler.traceWith(ctx, hosts[at], append(env, failingEtcdctl))
			return []result{r}
		})
	} else {
		run, err = scheduler.traceWith(ctx, hosts[at], env)
	}
	if l, ok := pruningLine(run.Lines()); ok {
		jobLine{l.Text, l.Start.String()}.locate(f)
	}
	return errors.Join(err, j.catalog.scan(ctx))
}

// pruningLine returns the last line after which the host had fewer backups. The trace does not see a bucket or another host, so
// it falls back on the lines that remove files, and prefers one that does more than a plain rm.
func pruningLine(lines []jobtrace.Line) (jobtrace.Line, bool) {
	for _, l := range slices.Backward(lines) {
		if l.Prunes {
			return l, l.Text != ""
		}
	}

	var plain jobtrace.Line
	for _, l := range slices.Backward(lines) {
		if !traced.Removes(l.Text) || strings.HasPrefix(l.Text, "trap ") {
			continue
		}
		if !strings.HasPrefix(l.Text, "rm ") {
			return l, true
		}
		plain = l
	}
	return plain, plain.Text != ""
}
