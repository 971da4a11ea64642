package userjob

import (
	"context"
	_ "embed" // for the script
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/parallel"
)

//go:embed files/unconnected.sh
var unconnectedScript string

// How much longer than usual the job may take in a disaster.
const (
	// waitWithoutService is short, because the recovery is waiting. It allows for a health check that times out after etcdctl's
	// default of 5 s.
	waitWithoutService = 10 * time.Second
	waitWithService    = 30 * time.Second
	waitForPod         = 30 * time.Second // in addition, for a CronJob
)

// limitInDisaster returns how long the job may run in a disaster.
func (j *Job) limitInDisaster(serves bool) time.Duration {
	limit := waitWithoutService
	if serves {
		limit = waitWithService
	}
	if j.cluster.Job.InKubernetes != nil {
		limit += waitForPod
	}
	return j.site.Limit(limit) + 2*j.last.took
}

// startOnSurvivors runs the job on the hosts that have survived. It ends an etcdctl that cannot reach its member, and the whole
// job at the limit.
func (j *Job) startOnSurvivors(ctx context.Context, limit time.Duration) (a attempt, seen outage, err error) {
	hosts := j.survivors(ctx)
	scheduler, isOnHosts := j.scheduler.(*onHosts)
	a.begun = j.site.Recorder.Now()
	a.asked = a.begun
	seen = j.runBounded(ctx, limit, func(ctx context.Context) {
		if isOnHosts {
			a.results = parallel.Map(hosts, func(h jobHost) result { return scheduler.start(ctx, h, conditions{}) })
		} else {
			a.results = j.scheduler.prepare(ctx)()
		}
	})
	a.took = j.site.Recorder.Now() - a.begun

	switch {
	case len(a.results) == 0:
		seen.notStarted = "none of the job's hosts was running"
	case !isOnHosts:
		// The scheduler may choose a lost node, or the API server may have been there.
		isUntested := func(r result) bool { return r.err != nil || r.timedOut || r.unscheduled != "" || !j.survived(r.host) }
		if slices.ContainsFunc(a.results, isUntested) {
			seen.notStarted = "Kubernetes did not run the job on a surviving node in time"
		}
	case seen.waited == 0:
		for _, r := range a.results {
			err = errors.Join(err, r.err)
		}
	}
	return a, seen, errors.Join(err, ctx.Err())
}

// runBounded calls run with a time limit, and meanwhile ends each etcdctl that waits for a member that it cannot reach.
func (j *Job) runBounded(ctx context.Context, limit time.Duration, run func(context.Context)) (seen outage) {
	running, ended := context.WithTimeout(ctx, limit)
	defer ended()
	var job crew.Crew
	job.Go(func() {
		defer ended()
		run(running)
	})
	seen.killedClient = j.endWaitingClients(ctx, running, unconnectedScript)
	job.Wait()

	if errors.Is(running.Err(), context.DeadlineExceeded) {
		seen.waited = limit
		j.stopService(ctx)
	}
	return seen
}

// stopService ends the service of a timer, because it outlives the command that started it.
func (j *Job) stopService(ctx context.Context) {
	if j.cluster.Job.Timer == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, j.site.Limit(pauseTimeout))
	defer cancel()
	parallel.Each(j.survivors(ctx), func(_ int, h jobHost) {
		_, _, _ = h.sh(ctx, `/usr/bin/systemctl stop -- "$1"`, h.job.Service) // if it goes on, it does so as in production
	})
}

// locateDestruction records in f the line that removed the last backup. To find it, it repeats the run with tracing.
func (j *Job) locateDestruction(ctx context.Context, f *harness.JobFailure) error {
	hosts := j.survivors(ctx)
	at := slices.IndexFunc(hosts, func(h jobHost) bool { return h.machine.Name() == f.Host })
	if at < 0 {
		return nil
	}
	j.scheduler.pruning(f.Host).locate(f)
	scheduler, isOnHosts := j.scheduler.(*onHosts)
	if !isOnHosts || j.wasCutOff || len(hosts[at].job.Scripts) == 0 {
		return nil
	}

	var run traced
	j.runBounded(ctx, j.limitInDisaster(true), func(ctx context.Context) {
		run, _ = scheduler.trace(ctx, hosts[at]) // without a trace, the line that starts the job is reported
	})
	if l, ok := pruningLine(parseTrace(run.log, run.scripts)); ok {
		f.File = filepath.Join(j.cluster.Name, l.script.From)
		f.Line, f.Command = l.source()
	}
	return j.catalog.scan(ctx)
}
