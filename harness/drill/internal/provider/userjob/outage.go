package userjob

import (
	"cmp"
	"context"
	_ "embed" // for the script
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Without --command-timeout, `etcdctl snapshot save` waits for etcd for ever (snapshotSaveCommandFunc in etcdctl). The variable
// makes it fail at once. sudo, ssh and `env -i` drop the variable, so the script ends an etcdctl that waits all the same.
const failingEtcdctl = "ETCDCTL_COMMAND_TIMEOUT=1ns"

//go:embed files/giveup.sh
var giveUpScript string

const (
	// maxOutage is how much longer than its last run the job may take while etcd is paused. A kubelet restarts a paused etcd
	// after 80 s (the liveness probe in kubeadm's manifest).
	maxOutage = 30 * time.Second
	// pauseTimeout bounds the pausing of etcd, and its return.
	pauseTimeout = 15 * time.Second
)

// outage has the observations of the job's run in an outage.
type outage struct {
	notPaused    []string      // the hosts where etcd could not be paused; if any, the job was not started
	restarted    []string      // the hosts whose etcd ran after the job
	waited       time.Duration // the time limit that the job exceeded; 0 if it finished
	notStarted   string        // why the job was not started
	killedClient bool          // the drill ended an etcdctl that waited for etcd
	results      []result
}

// isComplete reports whether the job ran to its end while etcd was down.
func (o outage) isComplete() bool {
	stayedDown := len(o.notPaused) == 0 && len(o.restarted) == 0
	return stayedDown && o.waited == 0 && o.notStarted == ""
}

// judgeIncomplete returns a failure if the job could not be started during an outage. Otherwise it adds a note about what
// remains untested.
func (j *Job) judgeIncomplete(host string, seen outage) *harness.JobFailure {
	switch {
	case len(seen.notPaused) > 0:
		return &harness.JobFailure{Host: host, Problem: "was not tested while etcd is down",
			Doubt: "the drill could not pause etcd on " + words.And(seen.notPaused)}
	case seen.notStarted != "":
		return &harness.JobFailure{Host: host, Problem: "was not tested while etcd is down", Doubt: seen.notStarted}
	case len(seen.restarted) > 0:
		j.note(seen.restarted[0], "The backup job starts etcd, so the drill could not test the job while etcd stays down.")
	case seen.waited > 0:
		j.note("", fmt.Sprintf("While etcd was down, the backup job did not finish within %s. Its behavior after a longer wait was not tested.",
			words.Roughly(seen.waited)))
	}
	return nil
}

// runInOutage pauses etcd, starts the job, and lists its files when it finishes or the limit expires. A job that is still
// waiting is not killed, because it may be halfway through changing the host: etcd is resumed so that the job can finish.
func (j *Job) runInOutage(ctx context.Context, limit time.Duration, start func() []result) (seen outage, err error) {
	members := j.site.Hosts.PoweredOn(ctx)
	j.signalEtcd(ctx, members, syscall.SIGSTOP)
	seen.notPaused = withRunningEtcd(ctx, members)
	if len(seen.notPaused) > 0 {
		j.resumeEtcd(ctx, members)
		return seen, ctx.Err()
	}
	j.site.Recorder.SayRoutine(harness.BackupEvent, "", "running the backup job while etcd is paused")
	running, ended := context.WithTimeout(ctx, limit)
	defer ended()
	var results []result
	var job crew.Crew
	job.Go(func() {
		defer ended()
		results = start()
	})
	seen.killedClient = j.endWaitingClients(ctx, running)
	if errors.Is(running.Err(), context.DeadlineExceeded) {
		seen.waited = limit
	}
	err = j.catalog.scan(ctx)
	seen.restarted = withRunningEtcd(ctx, members)
	j.resumeEtcd(ctx, members)
	job.Wait()
	seen.results = results
	for _, r := range results {
		seen.notStarted = cmp.Or(seen.notStarted, r.unscheduled)
		err = errors.Join(err, r.err)
	}
	return seen, err
}

// endWaitingClients ends each etcdctl that the job has started and that waits for etcd, until running ends.
// It reports whether there was one.
func (j *Job) endWaitingClients(ctx, running context.Context) (killed bool) {
	began := time.Now()
	for wait.For(running, time.Second) == nil {
		printed := runOn(ctx, j.site.Hosts.WithOthers(), giveUpScript, fmt.Sprint(int(time.Since(began).Seconds())+1))
		killed = killed || len(hostsThatSay(printed, "killed")) > 0
	}
	return killed
}

// signalEtcd sends a signal to each etcd that runs. Its callers look at the effect.
func (j *Job) signalEtcd(ctx context.Context, members []harness.Host, signal syscall.Signal) {
	ctx, cancel := context.WithTimeout(ctx, pauseTimeout)
	defer cancel()
	crew.Map(members, func(h harness.Host) error { return h.Signal(ctx, signal) })
}

// resumeEtcd resumes etcd, and waits until a member serves requests. If none does, the post-recovery tests report it.
func (j *Job) resumeEtcd(ctx context.Context, members []harness.Host) {
	j.signalEtcd(context.WithoutCancel(ctx), members, syscall.SIGCONT)
	j.awaitRevision(ctx)
}

// withRunningEtcd returns the hosts whose etcd is not known to be paused or down.
func withRunningEtcd(ctx context.Context, members []harness.Host) (names []string) {
	for _, h := range members {
		if state, err := h.Etcd(ctx); err != nil || (state.PID != 0 && !state.Paused) {
			names = append(names, h.Name())
		}
	}
	return names
}
