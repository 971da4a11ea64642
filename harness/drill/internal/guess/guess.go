package guess

import (
	"context"
	"fmt"
	"net"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// Recorder takes the reports of one machine.
type Recorder struct {
	Site    *site.Site
	Cluster *layout.Cluster
	Host    string // "": the workstation
}

// Listen records a host's guesses, such as those of the backup job, until a recovery takes over its calls.
func (r Recorder) Listen(ctx context.Context, h realhost.Host) {
	ctx = context.WithoutCancel(ctx)
	h.HandleCalls(func(conn net.Conn) {
		_ = bastion.Answer(ctx, conn, r) // Do does not fail
	})
}

// Do implements bastion.Estate. It sends no reply, which lets the caller continue.
func (r Recorder) Do(ctx context.Context, c bastion.Call, _ harness.Streams) (int, error) {
	report, _ := realstep.Of(c)
	r.Take(ctx, report)
	r.NoteUnsupported(report)
	return 0, nil
}

// NoteUnsupported records a call outside the recovery that an imitation has refused. The caller may hide the error and go on,
// where the original would have done something unknown. So that can explain any failure, and can hide a mistake.
func (r Recorder) NoteUnsupported(report realstep.Step) {
	const reason = "the backup job or a service has called %s in a way that the drill's imitation does not support; change that call"
	if report.Kind == realstep.Lack && report.Key == string(harness.LacksProgram) {
		program, _, _ := strings.Cut(report.Title, " ")
		r.Site.Recorder.AddLimitation(harness.Limitation{Reason: fmt.Sprintf(reason, program), PreventsPass: true})
	}
}

// Take records a report of a guess. Any other report is returned with done unset. So is that of a name at which TLS may fail, as
// realstep.Unreached, because the runbook is not to blame for that.
func (r Recorder) Take(ctx context.Context, report realstep.Step) (rest realstep.Step, done bool) {
	recorder := r.Site.Recorder
	switch report.Kind {
	case realstep.GuessedUtility:
		if r.Host == "" {
			recorder.AddAssumption("your workstation has %s", report.Title)
		} else {
			recorder.AddAssumption("your nodes have %s", report.Title)
		}
	case realstep.GuessedImage:
		recorder.Output.LearnFact(report.Title)
		recorder.AddAssumption("your nodes can pull %s", recorder.Output.Text(report.Title))
	case realstep.GuessedVersion:
		recorder.AddAssumption("%s", report.Title)
	case realstep.GuessedName:
		if !r.takeName(ctx, report.Title, path.Base(report.Key)) && report.Key != "" {
			report.Kind = realstep.Unreached
			return report, false
		}
	default:
		return report, false
	}
	return realstep.Step{}, true
}

var (
	withoutTLS = []string{"dig", "getent", "host", "nc", "nslookup", "ping", "ssh", "ssh-keyscan"}
	// apiClients expect the name in the certificate of an API server, which kubeadm has issued.
	apiClients = []string{"kubeadm", "kubectl"}
)

// takeName records that a program has resolved a name, and reports whether the host's certificates let it use that name.
func (r Recorder) takeName(ctx context.Context, name, program string) bool {
	host := r.Cluster.HostReachedBy(name)
	if host == "" {
		return false
	}
	r.Site.AssumeName(name, host)
	return slices.Contains(withoutTLS, program) || (!slices.Contains(apiClients, program) && r.Site.CertifyName(ctx, name, host))
}
