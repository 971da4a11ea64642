package cronjob

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/jobmanifest"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Runner runs the CronJob of a cluster, once at a time.
type Runner struct {
	site      *site.Site
	cluster   *layout.Cluster
	manifests jobmanifest.Manifests
	origins   map[string]Origin // by image name
}

// New returns a runner for the cluster's CronJob.
func New(s *site.Site, cluster *layout.Cluster) *Runner {
	m := cluster.Job.InKubernetes.Manifests
	return &Runner{site: s, cluster: cluster, manifests: m, origins: map[string]Origin{}}
}

// Obstacle is an error of the cluster or of the manifests, and not of firedrill. It keeps the job from running.
type Obstacle struct {
	Reason string // a clause that can follow "because"
	// Doubt explains why the user's own cluster might not have this obstacle. It is empty if that cluster would have it too.
	Doubt string
	Place string // in the manifests, if it is known
}

func (o *Obstacle) Error() string { return o.Reason }

// maxMessage is how many characters of a message of Kubernetes are recorded.
const maxMessage = 400

// exitError is the message of a command that has failed.
type exitError string

func (e exitError) Error() string { return string(e) }

// sh runs a script on a machine as root, and returns its standard output.
func sh(ctx context.Context, h harness.Host, input io.Reader, script string, args ...string) (string, error) {
	var out, printed strings.Builder
	code, err := h.Exec(ctx, append([]string{"/bin/sh", "-ec", script, "sh"}, args...), harness.Streams{In: input, Out: &out, Err: &printed})
	if err == nil && code != 0 {
		err = exitError(strings.Join(strings.Fields(printed.String()), " "))
	}
	return out.String(), err
}

func (r *Runner) nodes(ctx context.Context) []harness.Host { return r.site.Hosts.PoweredOn(ctx) }

// quote prepares a Kubernetes message for a finding. It masks secrets before it truncates, because a truncated secret would not
// be recognized.
func (r *Runner) quote(message string) string {
	return words.ClipMiddle(r.site.Recorder.Passwords.Known(message), maxMessage)
}

// kubectl runs kubectl on the first node on which it succeeds, with objects as its input. Its failure is an Obstacle.
func (r *Runner) kubectl(ctx context.Context, objects []any, args ...string) (string, error) {
	var input bytes.Buffer
	for _, object := range objects {
		if err := json.NewEncoder(&input).Encode(object); err != nil {
			return "", err
		}
	}
	reason := "no node is running"
	for _, h := range r.nodes(ctx) {
		out, err := sh(ctx, h, bytes.NewReader(input.Bytes()), `kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=20s "$@"`, args...)
		if err == nil || ctx.Err() != nil {
			return out, err
		}
		reason = fmt.Sprintf("kubectl %s printed: %s", args[0], r.quote(err.Error()))
	}
	return "", &Obstacle{Reason: reason, Doubt: "kubectl failed in the drill's cluster"}
}

// get decodes the output of `kubectl get` in the CronJob's namespace. It leaves the target alone if there is no such object.
func (r *Runner) get(ctx context.Context, target any, args ...string) error {
	out, err := r.kubectl(ctx, nil, append([]string{"get", r.inNamespace(), "--ignore-not-found", "--output=json"}, args...)...)
	if err != nil || out == "" {
		return err
	}
	return json.Unmarshal([]byte(out), target)
}

func (r *Runner) inNamespace() string { return "--namespace=" + r.manifests.Namespace() }

// fields is an object of Kubernetes, or a part of one.
type fields = map[string]any

// object returns an object of the core API with one field beside its metadata.
func (r *Runner) object(kind, name, field string, value any) fields {
	return fields{"apiVersion": "v1", "kind": kind, "metadata": fields{"name": name, "namespace": r.manifests.Namespace()}, field: value}
}

func (r *Runner) apply(ctx context.Context, objects ...any) error {
	_, err := r.kubectl(ctx, objects, "apply", "--server-side", "--force-conflicts", "--filename=-")
	return err
}
