package userjob

import (
	"context"
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob/jobtrace"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/crontab"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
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

// equip installs nothing, because a host's first boot prepares the job.
func (o *onHosts) equip(context.Context) error {
	for _, dir := range slices.Sorted(maps.Values(o.cluster.Job.Volumes)) {
		o.site.Recorder.AddAssumption("%s is network storage that all hosts and the workstation have mounted", dir)
	}
	return nil
}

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
		return crew.Map(hosts, func(h jobHost) result { return o.start(ctx, h, conditions{env: env}) })
	}
}

// start runs the job on a host.
func (o *onHosts) start(ctx context.Context, h jobHost, c conditions) result {
	limited, cancel := context.WithTimeout(ctx, o.site.Limit(runTimeout))
	defer cancel()
	r := o.starter.start(limited, h, c)
	r.host = h.machine.Name()
	r.message = errorIn(o.site, r.output)
	if r.unscheduled == "" {
		r.line = jobLine{h.job.Command, h.job.Place}
	}
	if (limited.Err() != nil && ctx.Err() == nil) || errors.Is(r.err, harness.ErrHostOff) || errors.Is(r.err, harness.ErrHostGone) {
		r.timedOut = true
		r.err = nil
	}
	return r
}

// Scripts that take the paths of the job's scripts. The first takes jobtrace.Prelude before them.
const (
	readTracer  = ". " + jobtrace.Dir + "/trace.bash"
	insertTrace = `mkdir -p ` + jobtrace.Dir + ` && cd ` + jobtrace.Dir + ` && printf %s "$1" >trace.bash && install -m 666 /dev/null log || exit
shift; for script; do sed -i '1a ` + readTracer + `' "$script"; done`
	removeTrace = `for script; do sed -i '\|^` + readTracer + `$|d' "$script"; done; tail -c 1M ` + jobtrace.Dir + `/log; rm -r ` + jobtrace.Dir
)

// maxLog has room for all that removeTrace prints, because after a gap a command would get the status of another.
const maxLog = 1 << 20

// trace runs the job once more on a host, with a line in its scripts that logs each command.
func (o *onHosts) trace(ctx context.Context, h jobHost) (jobtrace.Run, error) {
	return o.traceWith(ctx, h, nil)
}

// traceWith is trace with further variables.
func (o *onHosts) traceWith(ctx context.Context, h jobHost, env []string) (jobtrace.Run, error) {
	var scripts []string
	for _, f := range h.job.Scripts {
		scripts = append(scripts, f.Path)
	}
	if _, _, err := h.sh(ctx, insertTrace, append([]string{jobtrace.Prelude}, scripts...)...); err != nil {
		return jobtrace.Run{}, err
	}
	if err := wait.For(ctx, catchUp); err != nil {
		return jobtrace.Run{}, err
	}
	r := o.start(ctx, h, conditions{prelude: readTracer + "; ", env: env})
	logged, _, err := h.shKeeping(ctx, maxLog, removeTrace, scripts...)
	return jobtrace.Run{Log: logged, Files: o.tracedFiles(h)}, errors.Join(r.err, err)
}

// tracedFiles returns the job's scripts, followed by all files of the host, which the scripts may source.
func (o *onHosts) tracedFiles(h jobHost) (files []jobtrace.File) {
	add := func(all []layout.File, inserted int) {
		for _, f := range all {
			files = append(files, jobtrace.File{Path: f.Path, Text: string(f.Content), Inserted: inserted, Source: filepath.Join(o.cluster.Name, f.From)})
		}
	}
	add(h.job.Scripts, 1)
	add(o.member(h.machine.Name()).Files, 0)
	return files
}

func (o *onHosts) member(host string) layout.Member {
	hosts := o.cluster.Hosts()
	return hosts[slices.IndexFunc(hosts, func(m layout.Member) bool { return m.Host == host })]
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
	job := o.member(host).Job
	return jobLine{job.Command, job.Place}
}
