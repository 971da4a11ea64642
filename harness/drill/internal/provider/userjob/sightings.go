package userjob

import (
	"cmp"
	"context"
	"net"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/guess"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/lack"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/lack/scope"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// maxSightings limits the reports of missing dependencies of one kind, because a job may fail to find thousands of files.
const maxSightings = 100

// reported collects what the hosts report during a job's run, even if the job discards the error: the names and the addresses that
// it could not reach, and the calls that an imitation lacks.
type reported struct {
	mu   sync.Mutex
	seen []harness.Sighting
}

// listen starts collecting a host's reports.
func (r *reported) listen(ctx context.Context, h harness.Host, guesses guess.Recorder) {
	ctx = context.WithoutCancel(ctx) // the host's later guesses arrive here too
	h.(realhost.Host).HandleCalls(func(conn net.Conn) {
		_ = bastion.Answer(ctx, conn, reportsOf{r, guesses}) // Do does not fail
	})
}

// reportsOf handles the reports from one host. It sends no reply, which lets the caller continue.
type reportsOf struct {
	to      *reported
	guesses guess.Recorder
}

func (r reportsOf) Do(ctx context.Context, c bastion.Call, _ harness.Streams) (int, error) {
	report, _ := realstep.Of(c)
	report, _ = r.guesses.Take(ctx, report)
	r.guesses.NoteUnsupported(report)
	s := harness.Sighting{Missing: harness.Lack{Name: report.Title, Host: r.guesses.Host}}
	switch {
	case report.Kind == realstep.Unreached:
		s.Missing.Kind = harness.LacksNetwork
		s.Program = report.Key
		s.Args = withoutURLPaths(report.Key, report.Command)
	case report.Kind == realstep.Lack && report.Key == string(harness.LacksProgram):
		s.Missing.Kind = harness.LacksProgram
		s.Program, _, _ = strings.Cut(report.Title, " ") // as in "kubelet with flags"
	default:
		return 0, nil
	}
	r.to.mu.Lock()
	defer r.to.mu.Unlock()
	r.to.seen = append(r.to.seen, s)
	return 0, nil
}

// webURL matches a URL, and captures the part before its path and its query.
var webURL = lazyregexp.New(`(https?://(?:[^\s/?]*:[^\s@]*@)?[^\s/?]*)\S*`)

// withoutURLPaths cuts each URL in a program's arguments after its host, because the rest may be the secret of a webhook. A
// health check stays whole, since only its path identifies it.
func withoutURLPaths(program, args string) string {
	if shellscan.Lookup(append([]string{path.Base(program)}, strings.Fields(args)...)).Is(shellscan.TestsHealth) {
		return args
	}
	return webURL.ReplaceAllString(args, "$1")
}

func (r *reported) all() []harness.Sighting {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.seen)
}

// sightingsIn returns the dependencies that a job's output reports as missing, in order.
func sightingsIn(output string) (seen []harness.Sighting) {
	for line := range strings.Lines(output) {
		if l, ok := lack.In(line); ok {
			seen = append(seen, harness.Sighting{Missing: l})
		}
	}
	return seen
}

// confirm returns the sightings of a host's job without repetitions, and with Confirmed or OffPath set where that applies.
func (j *Job) confirm(ctx context.Context, h jobHost, r result, seen []harness.Sighting) (all []harness.Sighting, err error) {
	byKind := map[harness.LackKind][]harness.Sighting{}
	for _, s := range seen {
		kind := s.Missing.Kind
		if slices.Contains(byKind[kind], s) || len(byKind[kind]) == maxSightings {
			continue
		}
		byKind[kind] = append(byKind[kind], s)
		s.Missing.Host = cmp.Or(s.Missing.Host, h.machine.Name())
		if s, err = j.scheduler.confirm(ctx, h, r, s); err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

// confirmByFiles sets Confirmed if the user's machines may have the missing thing, as far as the cluster's files tell.
func confirmByFiles(at *site.Site, cluster *layout.Cluster, s harness.Sighting) harness.Sighting {
	if s.Missing.Kind == harness.LacksFile && (!path.IsAbs(s.Missing.Name) || cluster.Job.IsOnVolume(s.Missing.Name)) {
		return s
	}
	known := scope.Scope{Cluster: cluster, Addresses: at.Hosts.Addresses()}
	if l, ok := known.Confirm(s); ok {
		s.Confirmed = &l
	}
	return s
}
