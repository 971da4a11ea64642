package userjob

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/lack"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/toolcalls"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// explain adds the responsible script line to an attempt's failure. It sets Doubt if the drill's hosts, rather than the job,
// may be the cause.
func (j *Job) explain(ctx context.Context, a attempt) error {
	f := a.failure
	hosts := j.hosts(ctx)
	at := slices.IndexFunc(hosts, func(h jobHost) bool { return h.machine.Name() == f.Host })
	if at < 0 || f.Unscheduled || f.Doubt != "" {
		return nil
	}
	h := hosts[at]
	r := a.results[slices.IndexFunc(a.results, func(r result) bool { return r.host == f.Host })]
	r.line.locate(f)
	if f.ExitCode != 0 {
		f.Output = r.message
	}
	lastLines, err := h.lastLines(ctx, r, a.started)
	if err != nil {
		return err
	}
	f.Output = cmp.Or(f.Output, strings.Join(lastLines, "; "))
	f.Doubt = r.doubt
	if r.notStarted || r.doubt != "" {
		return nil
	}
	struck := j.site.Recorder.Marked(harness.Struck) // otherwise the drill ends after this run
	if j.cluster.EtcdVersion != "" && !struck {
		if err := toolcalls.Watch(ctx, h.machine); err != nil {
			return err
		}
	}
	var reports unreached
	if !struck {
		for _, machine := range j.site.Hosts.WithOthers() {
			reports.listen(ctx, machine)
		}
	}
	run, err := j.scheduler.trace(ctx, h)
	if err != nil {
		return err
	}
	lines := parseTrace(run.log, run.scripts)
	l, ok := culprit(lines, len(a.written) == 0)
	if !ok && f.ExitCode != 0 {
		l, ok = failedAtEnd(lines)
	}
	trace := &harness.JobTrace{Output: r.output + printedIn(lines), Created: h.job.SandboxPaths}
	if ok {
		f.Line, f.Command = l.source()
		f.Line = run.lineInFile(l.script, f.Line)
		trace.Line = harness.TracedCommand{Text: f.Command, Output: l.printed, Failed: l.failed()}
		f.File = filepath.Join(j.cluster.Name, l.script.From)
		f.InPipe = l.hiddenByPipe() && f.ExitCode == 0
		f.Output = cmp.Or(shellPrefix.ReplaceAllString(lastLine(l.printed), ""), f.Output)
	}
	if slices.Contains(j.cutOffOn, f.Host) && !askedEtcd(lines, trace.Output) {
		f.Doubt = j.exemptFromRedaction("the drill had to end the job's run in the disaster, which may have left a lock")
	}
	if struck {
		return nil // the job worked on these hosts before the fault
	}
	if trace.Sightings, err = j.confirm(ctx, h, r, append(sightingsIn(run.log+r.output), reports.all()...)); err != nil {
		return err
	}
	j.record.Trace = trace
	f.Doubt, f.OffPath = lack.OfJob(harness.BackupJobRecord{Trace: trace, Failure: f, Delivered: j.record.Delivered})
	return nil
}

// requestToEtcd matches a command that asks etcd, and the errors of etcd's client.
var requestToEtcd = lazyregexp.New(`snapshot +save|endpoint +(health|status)|etcd-client|clientv3|etcdserver: `)

// askedEtcd reports whether a run came as far as a request to etcd, so that no lock has stopped it.
func askedEtcd(lines []tracedLine, output string) bool {
	return requestToEtcd.MatchString(output) || slices.ContainsFunc(lines, func(l tracedLine) bool {
		_, command := l.source()
		return requestToEtcd.MatchString(command)
	})
}

// printedIn returns the output of the traced lines.
func printedIn(lines []tracedLine) string {
	var all strings.Builder
	for _, l := range lines {
		all.WriteString(l.printed)
	}
	return all.String()
}

// notScheduled returns the failure of a job that its scheduler did not start.
func (r result) notScheduled() *harness.JobFailure {
	f := &harness.JobFailure{Host: r.host, Problem: "would not run, because " + r.unscheduled, Unscheduled: true, Doubt: r.doubt}
	r.line.locate(f)
	return f
}

// jobLine is a command of the job, with its file and line on the user's machine.
type jobLine struct{ command, place string }

// locate gives a failure this line.
func (l jobLine) locate(f *harness.JobFailure) {
	if colon := strings.LastIndex(l.place, ":"); colon >= 0 {
		f.File = l.place[:colon]
		f.Command = l.command
		f.Line, _ = strconv.Atoi(l.place[colon+1:])
	}
}

// shellPrefix matches the prefix of a bash error. Its line number is off by one, because tracing inserts a line.
var shellPrefix = lazyregexp.New(`^(\S+: line \d+|bash): `)
