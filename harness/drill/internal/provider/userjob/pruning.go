package userjob

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob/jobtrace"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// locatePruning records in f the script line that removed the backup. To find it, it takes a new backup and repeats the scene
// with tracing. This is skipped for a Pod, which cannot be traced while etcd is down and sees different paths than its node.
func (j *Job) locatePruning(ctx context.Context, h *history, s scene, f *harness.JobFailure) error {
	j.scheduler.pruning(f.Host).locate(f)
	scheduler, isOnHosts := j.scheduler.(*onHosts)
	host, ok := j.hostNamed(ctx, f.Host)
	if !isOnHosts || !ok || len(host.job.Scripts) == 0 {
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
			run, r.err = scheduler.traceWith(ctx, host, append(env, failingEtcdctl))
			return []result{r}
		})
	} else {
		run, err = scheduler.traceWith(ctx, host, env)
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

// pruning counts what a run did to the old backups in a location.
type pruning struct {
	location     string
	old, removed int
}

// pruningIn counts the old backups of a scene in a place. One that the job has only packed, or moved to a subdirectory, is not
// removed.
func (h *history) pruningIn(p place, s scene) pruning {
	count := pruning{location: p.location}
	for _, d := range h.datedBackups() {
		if d.file.place() != p {
			continue
		}
		for _, age := range s.older[p] {
			name := d.name.At(h.timeOf(age))
			count.old++
			if !slices.ContainsFunc(h.catalog.files, func(f file) bool { return f.place() == p && strings.Contains(f.path, name) }) {
				count.removed++
			}
		}
	}
	return count
}

// prunedEverywhere reports whether the last run has removed old backups of a scene in each place.
func (h *history) prunedEverywhere(s scene) bool {
	for p := range s.older {
		if h.pruningIn(p, s).removed == 0 {
			return false
		}
	}
	return len(s.older) > 0
}

// describePruning says how many old backups of a scene the last run has removed. These are assumptions, because the drill does
// not know how many backups the user wants to keep. Hosts with the same counts share one.
func (h *history) describePruning(s scene) (assumptions []string) {
	hosts := map[pruning][]string{}
	for p := range s.older {
		count := h.pruningIn(p, s)
		hosts[count] = append(hosts[count], p.host)
	}
	for count, names := range hosts {
		slices.Sort(names)
		where := count.location
		if names[0] != "" {
			where += " on " + words.And(names)
		}
		old := words.Count(count.old, "old backup")
		text := fmt.Sprintf("the intended retention in %s (the job removed %d of %s)", where, count.removed, old)
		if count.removed == 0 {
			text = fmt.Sprintf("unlimited space in %s (the job removed none of %s)", where, old)
		}
		assumptions = append(assumptions, text)
	}
	slices.Sort(assumptions)
	return assumptions
}
