package userjob

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/crontab"
	"github.com/etcd-firedrill/firedrill/harness/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
)

// onHosts is the scheduler of a job that each of its hosts starts by itself.
type onHosts struct {
	site    *site.Site
	cluster *layout.Cluster
	starter starter
}

// starter starts a job on one host.
type starter interface {
	// intervals returns the lines of the host's schedule, and the longest times between two runs.
	intervals(context.Context, scheduledHost) ([]string, []time.Duration, error)
	start(context.Context, jobHost, conditions) result
}

// conditions are the differences from an ordinary run.
type conditions struct {
	prelude string   // runs before each command of cron, in bash
	env     []string // further variables
}

// equip does nothing, because a host's first boot prepares the job.
func (*onHosts) equip(context.Context) error { return nil }

func (*onHosts) timeout() time.Duration { return runTimeout }

func (o *onHosts) schedule(ctx context.Context) (*harness.BackupSchedule, error) {
	var hosts []scheduledHost
	for _, h := range hostsOf(ctx, o.site, o.cluster) {
		hosts = append(hosts, scheduledHost{name: h.machine.Name(), job: h.job, analyze: h.analyze})
	}
	return scheduleOnHosts(ctx, o.cluster.Job, o.starter, hosts)
}

func (o *onHosts) prepare(ctx context.Context, env ...string) func() []result {
	hosts := hostsOf(ctx, o.site, o.cluster)
	return func() []result {
		return parallel.Map(hosts, func(h jobHost) result { return o.start(ctx, h, conditions{env: env}) })
	}
}

// start runs the job on a host.
func (o *onHosts) start(ctx context.Context, h jobHost, c conditions) result {
	limited, cancel := context.WithTimeout(ctx, o.site.Limit(runTimeout))
	defer cancel()
	r := o.starter.start(limited, h, c)
	r.host = h.machine.Name()
	r.message = lastLine(r.output)
	if r.unscheduled == "" {
		r.line = jobLine{h.job.Command, h.job.Place}
	}
	if (limited.Err() != nil && ctx.Err() == nil) || errors.Is(r.err, harness.ErrHostOff) || errors.Is(r.err, harness.ErrHostGone) {
		r.timedOut = true
		r.err = nil
	}
	return r
}

// Scripts that take the paths of the job's scripts. The first takes traceScript before them.
const (
	readTracer  = ". " + traceDir + "/trace.bash"
	insertTrace = `mkdir -p ` + traceDir + ` && cd ` + traceDir + ` && printf %s "$1" >trace.bash && install -m 666 /dev/null log || exit
shift; for script; do sed -i '1a ` + readTracer + `' "$script"; done`
	removeTrace = `for script; do sed -i '\|^` + readTracer + `$|d' "$script"; done; cat ` + traceDir + `/log; rm -r ` + traceDir
)

// trace runs the job once more on a host, with a line in its scripts that logs each command.
func (o *onHosts) trace(ctx context.Context, h jobHost) (traced, error) {
	return o.traceWith(ctx, h, nil)
}

// traceWith is trace with further variables.
func (o *onHosts) traceWith(ctx context.Context, h jobHost, env []string) (traced, error) {
	var scripts []string
	for _, f := range h.job.Scripts {
		scripts = append(scripts, f.Path)
	}
	if _, _, err := h.sh(ctx, insertTrace, append([]string{traceScript}, scripts...)...); err != nil {
		return traced{}, err
	}
	if err := wait.For(ctx, catchUp); err != nil {
		return traced{}, err
	}
	r := o.start(ctx, h, conditions{prelude: readTracer + "; ", env: env})
	logged, _, err := h.sh(ctx, removeTrace, scripts...)
	sameLine := func(_ layout.File, line int) int { return line }
	return traced{log: logged, scripts: h.job.Scripts, lineInFile: sameLine}, errors.Join(r.err, err)
}

func (o *onHosts) confirm(ctx context.Context, h jobHost, _ result, s harness.Sighting) (harness.Sighting, error) {
	if s.Missing.Kind == harness.LacksProgram && !strings.Contains(s.Missing.Name, "/") {
		found, code, err := h.sh(ctx, `PATH=`+crontab.SystemPath+` command -v -- "$1"`, s.Missing.Name)
		if code == 0 || err != nil {
			s.OffPath = lastLine(found)
			return s, err
		}
	}
	return confirmByFiles(o.site, o.cluster, s), nil
}

// pruning returns the line that starts the job.
func (o *onHosts) pruning(host string) jobLine {
	hosts := o.cluster.Hosts()
	job := hosts[slices.IndexFunc(hosts, func(m layout.Member) bool { return m.Host == host })].Job
	return jobLine{job.Command, job.Place}
}
