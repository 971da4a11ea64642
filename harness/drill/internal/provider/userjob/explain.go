package userjob

import (
	"cmp"
	"context"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/lack"
	"github.com/etcd-firedrill/firedrill/harness/internal/crontab"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// explain adds the line to an attempt's failure, and the doubt if the hosts may be its cause.
func (j *Job) explain(ctx context.Context, a attempt) error {
	f, hosts := a.failure, j.hosts(ctx)
	at := slices.IndexFunc(hosts, func(h jobHost) bool { return h.machine.Name() == f.Host })
	if at < 0 || f.Unscheduled || f.Doubt != "" {
		return nil
	}
	h := hosts[at]
	output := a.results[slices.IndexFunc(a.results, func(r result) bool { return r.host == f.Host })].output
	logged, err := j.trace(ctx, h)
	if err != nil {
		return err
	}
	h.locate(f)
	if f.ExitCode != 0 {
		f.Output = lastLine(output)
	}
	if l, ok := culprit(parseTrace(logged, h.job.Scripts), len(a.written) == 0); ok {
		f.Line, f.Command = l.source()
		f.File, f.InPipe = filepath.Join(j.cluster.Name, l.script.From), l.hiddenByPipe() && f.ExitCode == 0
		f.Output = cmp.Or(shellPrefix.ReplaceAllString(lastLine(l.printed), ""), f.Output)
	}
	if j.site.Recorder.Marked(harness.Struck) {
		return nil // it worked on these hosts before
	}
	return j.findLack(ctx, h, f, logged+output)
}

// locate gives a failure the line that starts the job.
func (h jobHost) locate(f *harness.JobFailure) {
	if colon := strings.LastIndex(h.job.Place, ":"); colon >= 0 {
		f.File, f.Command = h.job.Place[:colon], h.job.Command
		f.Line, _ = strconv.Atoi(h.job.Place[colon+1:])
	}
}

var (
	// needsMount matches a script's test for a mount, and systemd's message about such a condition.
	needsMount = lazyregexp.New(`\b(mountpoint|findmnt)\b|PathIsMountPoint|\.mount\b`)
	// shellPrefix matches the beginning of bash's message, whose line counts the inserted one.
	shellPrefix = lazyregexp.New(`^(\S+: line \d+|bash): `)
	// inaccessible matches the errors that a missing directory, owner or file of the user's nodes may cause.
	inaccessible = lazyregexp.New(`(?i)no such file|directory nonexistent|permission denied|can't cd|cannot open|failed at step|already exists|file exists`)
)

// findLack sets the program that is not on the job's PATH, or the doubt.
func (j *Job) findLack(ctx context.Context, h jobHost, f *harness.JobFailure, output string) error {
	scope := lack.Scope{Cluster: j.cluster}
	for _, machine := range j.site.Hosts.WithOthers() {
		scope.Addresses = append(scope.Addresses, machine.PeerAddress())
	}
	for line := range strings.Lines(output) {
		l, ok := lack.In(line)
		if !ok || l.Kind == harness.LacksFile && !path.IsAbs(l.Name) {
			continue
		}
		if l.Kind == harness.LacksProgram && !strings.Contains(l.Name, "/") {
			found, code, err := h.sh(ctx, `PATH=`+crontab.SystemPath+` command -v -- "$1"`, l.Name)
			if code == 0 || err != nil {
				f.OffPath = lastLine(found)
				return err
			}
		}
		l.Host = f.Host
		if l, ok = scope.Confirm(l); ok {
			if l.Kind == harness.LacksNetwork {
				l.Name = "a way to " + l.Name
			}
			f.Doubt = "the drill's hosts lack " + l.Name
			return nil
		}
	}
	if needsMount.MatchString(f.Command + output) {
		f.Doubt = "the drill's hosts lack your mounts"
	} else if f.ExitCode != 0 && inaccessible.MatchString(f.Output) {
		f.Doubt = "your nodes may have a file or an owner that the cluster's directory lacks"
	}
	return nil
}
