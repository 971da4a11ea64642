package userjob

import (
	"context"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// noteExcludedHosts prepares followMove, before the recovery.
func (j *Job) noteExcludedHosts(ctx context.Context) (err error) {
	if j.cluster.LosesBackupJob() {
		j.excluded, err = j.hostsWithSchedule(ctx)
	}
	return err
}

// followMove makes a job that has lost all its hosts run where the recovery has installed it. If there is no such host, it sets
// LostWith in the record.
func (j *Job) followMove(ctx context.Context) error {
	if !j.cluster.LosesBackupJob() {
		return nil
	}
	hosts, err := j.hostsWithSchedule(ctx)
	if err != nil {
		return err
	}
	lost, job := j.lostHosts()
	hosts = slices.DeleteFunc(hosts, func(host string) bool { return slices.Contains(j.excluded, host) })
	if len(hosts) == 0 {
		j.record.LostWith = lost
		return nil
	}

	withJob := func(members []layout.Member) []layout.Member {
		members = slices.Clone(members)
		for i, m := range members {
			if slices.Contains(hosts, m.Host) {
				members[i].Job = job
			}
		}
		return members
	}
	moved := new(*j.cluster) // the rest of the drill shares the original
	moved.Members = withJob(moved.Members)
	moved.Others = withJob(moved.Others)
	j.hasMoved = true
	j.cluster = moved
	j.catalog.cluster = moved
	j.scheduler = schedulerOf(j.site, moved)
	return nil
}

// lostHosts returns the hosts of a job that has lost all of them, and its configuration on one.
func (j *Job) lostHosts() (hosts []string, job *layout.HostJob) {
	for _, m := range j.cluster.Members {
		if m.Job != nil {
			hosts = append(hosts, m.Host)
			job = m.Job
		}
	}
	return hosts, job
}

// hostsWithSchedule returns the running hosts on which cron or a timer would start the lost job. A plain script has no schedule
// that could be observed.
func (j *Job) hostsWithSchedule(ctx context.Context) (hosts []string, err error) {
	_, job := j.lostHosts()
	for _, machine := range j.site.Hosts.WithOthers() {
		h := jobHost{machine, job}
		var whyNot string
		switch declared := j.cluster.Job; {
		case site.IsOff(ctx, machine):
			continue
		case declared.Timer != "":
			whyNot, err = h.whyIdle(ctx, declared.Timer)
		case declared.Cron != "":
			_, whyNot, err = h.scheduled(ctx, declared)
		default:
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("look for the backup job %s on %s: %w", j.record.Name, machine.Name(), err)
		}
		if whyNot == "" {
			hosts = append(hosts, machine.Name())
		}
	}
	return hosts, nil
}
