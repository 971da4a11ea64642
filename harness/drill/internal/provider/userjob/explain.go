package userjob

import (
	"context"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/guess"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob/jobtrace"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/toolcalls"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// explain runs a failed job again, and records its trace. The failure gets the line that starts the job, which the evaluation
// replaces with the command at fault. Doubt is set if the drill, rather than the job, may be the cause.
func (j *Job) explain(ctx context.Context, a attempt) error {
	f := a.failure
	h, ok := j.hostNamed(ctx, f.Host)
	if !ok || f.Unscheduled || f.Doubt != "" {
		return nil
	}
	r := a.results[slices.IndexFunc(a.results, func(r result) bool { return r.host == f.Host })]
	r.line.locate(f)
	printed, err := h.printedBy(ctx, r, a.started)
	if err != nil {
		return err
	}
	f.Output = errorIn(j.site, printed)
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
	run, trace, err := j.trace(ctx, h, r, !struck) // after the fault, the job has worked on these hosts
	if err != nil {
		return err
	}
	trace.WroteNothing = len(a.written) == 0
	if slices.Contains(j.cutOffOn, f.Host) && !askedEtcd(run.Lines(), trace.Output) {
		f.Doubt = j.exemptFromRedaction("the drill had to end the job's run in the disaster, which may have left a lock")
	}
	if struck {
		j.record.TraceAfter = trace
	} else {
		j.record.Trace = trace
	}
	return nil
}

// trace repeats a host's run with tracing. If mayLack is set, it also records the job's missing dependencies.
func (j *Job) trace(ctx context.Context, h jobHost, r result, mayLack bool) (jobtrace.Run, *harness.JobTrace, error) {
	var reports reported
	if mayLack {
		for _, machine := range j.site.Hosts.WithOthers() {
			reports.listen(ctx, machine, guess.Recorder{Site: j.site, Cluster: j.cluster, Host: machine.Name()})
		}
	}
	run, err := j.scheduler.trace(ctx, h)
	commands, probes := run.Commands(r.code)
	trace := &harness.JobTrace{Commands: commands, Output: r.output + run.Output()}
	if mayLack && err == nil {
		trace.Sightings, err = j.confirm(ctx, h, r, slices.Concat(sightingsIn(run.Output()+r.output), probes, reports.all()))
	}
	return run, trace, err
}

// requestToEtcd matches a command that asks etcd, and the errors of etcd's client.
var requestToEtcd = lazyregexp.New(`snapshot +save|endpoint +(health|status)|etcd-client|clientv3|etcdserver: `)

// askedEtcd reports whether a run came as far as a request to etcd, so that no lock has stopped it.
func askedEtcd(lines []jobtrace.Line, output string) bool {
	asks := func(l jobtrace.Line) bool { return requestToEtcd.MatchString(l.Text) }
	return requestToEtcd.MatchString(output) || slices.ContainsFunc(lines, asks)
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
	if at := location.Parse(l.place).Innermost(); at.Line > 0 {
		f.File = at.File
		f.Line = at.Line
		f.Command = l.command
	}
}
