package userjob

import (
	"context"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// runTimeout bounds the job on a small database.
const runTimeout = 2 * time.Minute

// maxOutput is how many bytes are kept of each end of the job's output.
const maxOutput = 32 << 10

// jobHost is a host that runs the job.
type jobHost struct {
	machine harness.Host
	job     *layout.HostJob
}

// hostsOf returns the hosts of the job that are on.
func hostsOf(ctx context.Context, s *site.Site, cluster *layout.Cluster) (hosts []jobHost) {
	for _, h := range s.Hosts.WithOthers() {
		for _, m := range cluster.Hosts() {
			if m.Host == h.Name() && m.Job != nil && !site.IsOff(ctx, h) {
				hosts = append(hosts, jobHost{h, m.Job})
			}
		}
	}
	return hosts
}

func (j *Job) hosts(ctx context.Context) []jobHost { return hostsOf(ctx, j.site, j.cluster) }

// hostNamed returns a host of the job, if it is on.
func (j *Job) hostNamed(ctx context.Context, name string) (_ jobHost, ok bool) {
	for _, h := range j.hosts(ctx) {
		if h.machine.Name() == name {
			return h, true
		}
	}
	return jobHost{}, false
}

// result is the outcome of the job on one host.
type result struct {
	host        string
	code        int
	output      string
	message     string // the error of the part that determined code
	unscheduled string // why it was not started
	timedOut    bool
	err         error // an error of firedrill, not of the job

	line       jobLine // the line that started the job
	doubt      string  // why the drill may be the cause, if the run counts as failed
	notStarted bool    // a container's program could not be started, so there is nothing to trace
	hasStandIn bool    // an image stands in for the user's own
}

// sh runs a script on the host as root, and returns both its outputs.
func (h jobHost) sh(ctx context.Context, script string, args ...string) (output string, code int, err error) {
	return h.shKeeping(ctx, maxOutput, script, args...)
}

// shKeeping is sh, and keeps limit bytes of each end of the output.
func (h jobHost) shKeeping(ctx context.Context, limit int, script string, args ...string) (output string, code int, err error) {
	printed := &clip.Clip{Most: limit}
	code, err = h.machine.Exec(ctx, append([]string{"/bin/sh", "-c", script, "sh"}, args...), harness.Streams{Out: printed, Err: printed})
	text, _ := printed.Kept()
	return string(text), code, err
}

// whyIdle returns why a unit would start no job, now or after a reboot; "" if it would.
func (h jobHost) whyIdle(ctx context.Context, unit string) (string, error) {
	const script = `for question in is-active is-enabled; do state=$(/usr/bin/systemctl "$question" -- "$1") || { echo "$state"; exit 1; }; done`
	state, code, err := h.sh(ctx, script, unit)
	if code == 0 {
		return "", err
	}
	return unit + " is " + lastLine(state), err
}

// maxQuote is how many characters of a line are recorded.
const maxQuote = 300

// errorIn returns the error in a job's output. It is chosen as for a command of a runbook.
func errorIn(s *site.Site, output string) string {
	return words.Clip(words.ErrorIn(s.Recorder.Passwords.Output(output)), maxQuote)
}

func lastLine(output string) string {
	return words.Clip(words.LastLine(strings.TrimSpace(output)), maxQuote)
}
