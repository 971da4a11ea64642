package userjob

import (
	"context"
	_ "embed" // for the script
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob/jobtrace"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

//go:embed files/unconnected.sh
var unconnectedScript string

//go:embed files/terminate.sh
var terminateScript string

// boundedRun has the observations of a run that the drill may have shortened.
type boundedRun struct {
	killedClient bool          // the drill ended an etcdctl that waited for an unreachable member
	blockedOn    []string      // the hosts where such an etcdctl had no timeout, before the run had saved a backup
	isWrapped    bool          // one of them ran in a script that the program timeout limits
	waited       time.Duration // the time limit that the job exceeded; 0 if it finished
	cutOffOn     []string      // the hosts where it was still running then
	notStarted   string        // why the job was not started
}

// blocks reports whether every start of an attempt would have waited for ever without a backup.
func (b boundedRun) blocks(a attempt) bool {
	return len(b.blockedOn) > 0 && len(b.blockedOn) >= len(a.results)
}

// addBlocked records the hosts that wait for ever, unless the run has saved a backup first. Another host's backup does not count once
// the drill has unblocked a host, because production would not have it.
func (b *boundedRun) addBlocked(hosts []string, saved []file) {
	wasUnblocked := len(b.blockedOn) > 0
	for _, host := range hosts {
		excuses := func(f file) bool { return !wasUnblocked || f.host == host }
		if !slices.ContainsFunc(saved, excuses) && !slices.Contains(b.blockedOn, host) {
			b.blockedOn = append(b.blockedOn, host)
		}
	}
}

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
func (j *Job) startOnSurvivors(ctx context.Context, limit time.Duration) (a attempt, seen boundedRun, err error) {
	hosts := j.originalHosts(ctx)
	scheduler, isOnHosts := j.scheduler.(*onHosts)
	a.begun = j.site.Recorder.Now()
	a.asked = a.begun
	seen = j.runBounded(ctx, limit, func(ctx context.Context) {
		if isOnHosts {
			a.results = crew.Map(hosts, func(h jobHost) result { return scheduler.start(ctx, h, conditions{}) })
		} else {
			a.results = j.scheduler.prepare(ctx)()
		}
	})
	a.took = j.site.Recorder.Now() - a.begun

	if seen.waited == 0 { // otherwise the errors are about the end of the run
		for _, r := range a.results {
			err = errors.Join(err, r.err)
		}
	}
	// Kubernetes may choose a lost node.
	isUntested := func(r result) bool { return r.timedOut || r.unscheduled != "" || !j.isOriginal(r.host) }
	switch {
	case len(a.results) == 0:
		seen.notStarted = "none of the job's hosts was running"
	case isOnHosts:
	case err != nil: // the API server may have been on a lost node
		j.site.Recorder.Say(harness.WarningEvent, "", "start the backup job in the disaster: %v", err)
		seen.notStarted = "the drill could not start the job in Kubernetes"
		err = nil
	case seen.waited > 0 || slices.ContainsFunc(a.results, isUntested):
		seen.notStarted = "Kubernetes did not finish the job on a surviving node in time"
	}
	return a, seen, errors.Join(err, ctx.Err())
}

// runBounded calls run with a time limit, and meanwhile ends each etcdctl that waits for a member that it cannot reach.
func (j *Job) runBounded(ctx context.Context, limit time.Duration, run func(context.Context)) (seen boundedRun) {
	running, ended := context.WithTimeout(ctx, limit)
	defer ended()
	alive, kill := context.WithCancel(ctx)
	defer kill()
	var job crew.Crew
	job.Go(func() {
		defer ended()
		run(alive)
	})

	before := j.catalog.files
	for began := time.Now(); wait.For(running, time.Second) == nil; {
		j.endUnconnected(ctx, began, before, &seen)
	}
	if errors.Is(running.Err(), context.DeadlineExceeded) {
		seen.waited = limit
		seen.cutOffOn = j.terminate(ctx)
	}
	kill()
	job.Wait()
	return seen
}

// endUnconnected ends each etcdctl that began in this run, and has no connection. One without a timeout is ended too, so that the
// runbook meets what a failed run leaves. before has the files from before the run.
func (j *Job) endUnconnected(ctx context.Context, began time.Time, before []file, seen *boundedRun) {
	age := func() string { return fmt.Sprint(int(time.Since(began).Seconds()) + 1) }
	printed := runOn(ctx, j.site.Hosts.WithOthers(), unconnectedScript, age(), "timed")
	seen.isWrapped = seen.isWrapped || len(hostsThatSay(printed, "wrapped")) > 0
	if blocked := hostsThatSay(printed, "blocked"); len(blocked) > 0 {
		if err := j.catalog.scan(ctx); err == nil {
			seen.addBlocked(blocked, slices.DeleteFunc(j.catalog.usable(), func(f file) bool { return f.isAmong(before) }))
		}
		isOther := func(h harness.Host) bool { return !slices.Contains(blocked, h.Name()) }
		runOn(ctx, slices.DeleteFunc(j.site.Hosts.WithOthers(), isOther), unconnectedScript, age(), "all")
		seen.killedClient = true
	}
	seen.killedClient = seen.killedClient || len(hostsThatSay(printed, "killed")) > 0
}

// runOn runs a script on hosts, and returns its output by host. A host that is off prints nothing.
func runOn(ctx context.Context, hosts []harness.Host, script string, args ...string) map[string]string {
	outputs := crew.Map(hosts, func(h harness.Host) string {
		output, _, _ := jobHost{machine: h}.sh(ctx, script, args...)
		return output
	})
	printed := map[string]string{}
	for i, h := range hosts {
		printed[h.Name()] = outputs[i]
	}
	return printed
}

// hostsThatSay returns the hosts whose output has a word.
func hostsThatSay(printed map[string]string, word string) (hosts []string) {
	for host, output := range printed {
		if slices.Contains(strings.Fields(output), word) {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// terminate ends the job's processes, also those of a Pod, and lets them clean up. It returns the hosts that had some.
func (j *Job) terminate(ctx context.Context) []string {
	limited, cancel := context.WithTimeout(ctx, j.site.Limit(pauseTimeout))
	defer cancel()
	printed := runOn(limited, j.site.Hosts.WithOthers(), terminateScript, realhost.JobVariable)
	j.stopService(ctx)
	return hostsThatSay(printed, "signalled")
}

// stopService stops the service of a timer, because systemd may restart it.
func (j *Job) stopService(ctx context.Context) {
	if j.cluster.Job.Timer == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, j.site.Limit(pauseTimeout))
	defer cancel()
	crew.Each(j.originalHosts(ctx), func(_ int, h jobHost) {
		_, _, _ = h.sh(ctx, `/usr/bin/systemctl stop -- "$1"`, h.job.Service) // if it goes on, it does so as in production
	})
}

// locateDestruction records in f the line that removed the last backup. To find it, it repeats the run with tracing.
func (j *Job) locateDestruction(ctx context.Context, f *harness.JobFailure) error {
	hosts := j.originalHosts(ctx)
	at := slices.IndexFunc(hosts, func(h jobHost) bool { return h.machine.Name() == f.Host })
	if at < 0 {
		return nil
	}
	j.scheduler.pruning(f.Host).locate(f)
	scheduler, isOnHosts := j.scheduler.(*onHosts)
	if !isOnHosts || len(j.cutOffOn) > 0 || len(hosts[at].job.Scripts) == 0 {
		return nil
	}

	var run jobtrace.Run
	j.runBounded(ctx, j.limitInDisaster(true), func(ctx context.Context) {
		run, _ = scheduler.trace(ctx, hosts[at]) // without a trace, the line that starts the job is reported
	})
	if l, ok := pruningLine(run.Lines()); ok {
		jobLine{l.Text, l.Start.String()}.locate(f)
	}
	return j.catalog.scan(ctx)
}
