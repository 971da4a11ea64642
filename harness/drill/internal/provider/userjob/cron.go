package userjob

import (
	"cmp"
	"context"
	_ "embed" // for the script
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/crontab"
)

//go:embed files/cron.sh
var cronScript string

// command implements starter for a plain script, which has no schedule.
type command struct{}

func (command) intervals(context.Context, scheduledHost) ([]string, []time.Duration, error) {
	return nil, nil, nil
}

func (command) start(ctx context.Context, h jobHost, c conditions) result {
	return h.startEntries(ctx, h.job.Entries, c)
}

// cron implements starter for a cron file.
type cron struct{ job *layout.BackupJob }

func (cron) intervals(_ context.Context, h scheduledHost) (lines []string, _ []time.Duration, _ error) {
	for _, e := range h.job.Entries {
		lines = append(lines, e.Schedule.Text)
	}
	return lines, cronIntervals(h.job.Entries), nil
}

func (k cron) start(ctx context.Context, h jobHost, c conditions) result {
	entries, whyNone, err := h.scheduled(ctx, k.job)
	if whyNone != "" || err != nil {
		return result{unscheduled: whyNone, err: err}
	}
	return h.startEntries(ctx, entries, c)
}

// startEntries runs the commands of a script or a cron file, one after another. The first that fails sets the status.
func (h jobHost) startEntries(ctx context.Context, entries []crontab.Entry, c conditions) (r result) {
	environment, _, err := h.sh(ctx, "cat /etc/environment")
	if err != nil {
		return result{err: err}
	}
	for _, e := range entries {
		env := slices.Concat([]string{realhost.JobVariable, "SHELL=/bin/sh", "PATH=" + h.job.Path}, crontab.Environment(environment), e.Env, c.env)
		if h.job.SetsUser {
			env = append(env, "USER="+e.User)
		}
		if c.prelude != "" {
			env = append(env, "SHELL=/bin/bash")
		}
		if strings.HasSuffix(strings.TrimSpace(e.Command), "&") {
			e.Command += " wait"
		}
		output, code, err := h.sh(ctx, cronScript, append([]string{e.User, c.prelude + e.Command, e.Input}, env...)...)
		r.output += output
		r.code = cmp.Or(r.code, code)
		r.err = errors.Join(r.err, err)
	}
	return r
}

// scheduled returns the job's entries as the host's cron file has them now, because a recovery may have edited it.
func (h jobHost) scheduled(ctx context.Context, job *layout.BackupJob) (_ []crontab.Entry, whyNone string, err error) {
	if why, err := h.whyIdle(ctx, "cron.service"); why != "" || err != nil {
		return nil, why, err
	}
	text, code, err := h.sh(ctx, `cat "$1"`, job.Cron)
	if code != 0 || err != nil {
		return nil, job.Cron + " no longer exists", err
	}
	entries, problem := crontab.Parse(job.Cron, text)
	if problem != nil {
		return nil, fmt.Sprintf("of %s:%v", job.Cron, problem), nil
	}
	entries = slices.DeleteFunc(entries, func(e crontab.Entry) bool {
		return job.Lines != nil && !slices.ContainsFunc(h.job.Entries, func(was crontab.Entry) bool { return was.Line == e.Line || was.Command == e.Command })
	})
	entries = crontab.Repeating(entries)
	if len(entries) == 0 {
		return nil, job.Cron + " no longer contains the job's command", nil
	}
	return entries, "", nil
}
