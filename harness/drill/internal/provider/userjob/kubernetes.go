package userjob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/cronjob"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/userjob/jobtrace"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/jobmanifest"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// inKubernetes is the scheduler of a CronJob.
type inKubernetes struct {
	site      *site.Site
	cluster   *layout.Cluster
	manifests jobmanifest.Manifests
	runner    *cronjob.Runner
	obstacle  error // why the installation failed; the first run reports it
}

func newInKubernetes(s *site.Site, cluster *layout.Cluster) *inKubernetes {
	return &inKubernetes{site: s, cluster: cluster, manifests: cluster.Job.InKubernetes.Manifests, runner: cronjob.New(s, cluster)}
}

// equip creates the objects only once, because afterwards they are a part of etcd's data.
func (k *inKubernetes) equip(ctx context.Context) error {
	err := k.runner.LoadImages(ctx)
	if err == nil && !k.site.Recorder.Marked(harness.Struck) && k.site.Recorder.Evidence().Occurrence != harness.SecondTime {
		err = k.runner.Install(ctx)
	}
	if _, ok := errors.AsType[*cronjob.Obstacle](err); ok {
		k.obstacle = err
		return nil
	}
	return err
}

// timeout covers the images, the start of the Pod, and its containers.
func (*inKubernetes) timeout() time.Duration { return 3 * runTimeout }

func (k *inKubernetes) schedule(context.Context) (*harness.BackupSchedule, error) {
	return cronJobSchedule(k.cluster.Job.InKubernetes), nil
}

func (k *inKubernetes) prepare(ctx context.Context, env ...string) func() []result {
	run, err := k.create(ctx, env)
	return func() (results []result) {
		if err != nil {
			return []result{k.resultOfError(ctx, err)}
		}
		limited, cancel := context.WithTimeout(ctx, k.site.Limit(runTimeout))
		defer cancel()
		pods, err := run.Start(limited)
		if err != nil {
			r := k.resultOfError(ctx, cmp.Or(limited.Err(), err))
			for _, p := range pods { // their output shows how far they came
				r.output += k.resultOf(p).output
			}
			return []result{r}
		}
		for _, p := range pods {
			results = append(results, k.resultOf(p))
		}
		return results
	}
}

func (k *inKubernetes) create(ctx context.Context, env []string) (*cronjob.Run, error) {
	if k.obstacle != nil {
		return nil, k.obstacle
	}
	if views := k.site.Recorder.Evidence().Nodes; len(views) > 0 && !slices.ContainsFunc(views, harness.NodesView.Works) {
		return nil, &cronjob.Obstacle{Reason: "it needs Kubernetes", Doubt: "the drill could not confirm that Kubernetes works"}
	}
	limited, cancel := context.WithTimeout(ctx, k.site.Limit(runTimeout))
	defer cancel()
	run, err := k.runner.Prepare(limited, cronjob.Options{Env: env})
	if err != nil && limited.Err() != nil && ctx.Err() == nil {
		err = &cronjob.Obstacle{Reason: "no kubelet started its Pod in time", Doubt: "Kubernetes gave no reason"}
	}
	return run, err
}

// resultOfError returns the result of a run that did not reach its end.
func (k *inKubernetes) resultOfError(ctx context.Context, err error) result {
	r := result{host: "the nodes"}
	switch obstacle, ok := errors.AsType[*cronjob.Obstacle](err); {
	case ok:
		r.unscheduled = obstacle.Reason
		r.doubt = obstacle.Doubt
		r.line.place = obstacle.Place
	case errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil, errors.Is(err, harness.ErrHostOff), errors.Is(err, harness.ErrHostGone):
		r.timedOut = true
	default:
		r.err = err
	}
	return r
}

// resultOf returns the result of a Pod. Its place is the container that failed, or else the last.
func (k *inKubernetes) resultOf(p cronjob.Pod) result {
	decisive, failed := p.Failed()
	if !failed {
		decisive = p.Containers[len(p.Containers)-1]
	}
	r := result{host: p.Host, code: decisive.ExitCode, notStarted: decisive.NotStarted}
	for _, c := range p.Containers {
		if c.Name != decisive.Name {
			r.output += c.Output
		}
	}
	r.output += decisive.Output
	r.message = errorIn(k.site, decisive.Output)
	for _, c := range k.manifests.Containers() {
		if c.Name == decisive.Name {
			r.line = k.lineOf(c)
		}
		if c.Name == decisive.Name || !failed {
			r.hasStandIn = r.hasStandIn || k.runner.OriginOf(c.Image).StandIn
			r.doubt = cmp.Or(r.doubt, k.doubtAbout(c, decisive))
		}
	}
	return r
}

func (k *inKubernetes) lineOf(c jobmanifest.Container) jobLine {
	command, place := c.Command()
	command = k.site.Recorder.Passwords.Command(command) // mask first: a truncated password would not be recognized
	return jobLine{words.Clip(strings.Join(strings.Fields(command), " "), maxQuote), place}
}

// pruning returns the first container whose command removes files, or else the first of all.
func (k *inKubernetes) pruning(string) jobLine {
	containers := k.manifests.Containers()
	at := slices.IndexFunc(containers, func(c jobmanifest.Container) bool {
		text, _ := c.Command()
		if c.Script != nil {
			text = c.Script.Source.Text()
		}
		return traced.Removes(text)
	})
	return k.lineOf(containers[max(0, at)])
}

// doubtAbout returns why the drill may be the cause if a container leaves no backup, or "".
func (k *inKubernetes) doubtAbout(c jobmanifest.Container, exit cronjob.Container) string {
	origin := k.runner.OriginOf(c.Image)
	versions := harness.Evidence{EtcdVersion: origin.Etcd, NodesEtcdVersion: layout.EtcdVersionOf(c.Image)}
	switch {
	case exit.NotStarted && !strings.HasPrefix(exit.Output, "exec: "):
		return "the drill's nodes cannot create this container"
	case k.site.Recorder.Marked(harness.Struck): // the job worked on these nodes before the fault
		return ""
	case strings.Contains(exit.Output, `is forbidden: User "system:serviceaccount:`):
		return "the manifests may lack a role, a binding or the namespace of the service account"
	case exit.NotStarted && origin.StandIn:
		return "the drill uses a substitute for the image " + c.Image
	case exit.NotStarted:
		return ""
	case origin.Etcd != "" && versions.RanOtherEtcd():
		return fmt.Sprintf("the image %s has etcd %s in this drill: pass --etcd-version %s", c.Image, versions.EtcdVersion, versions.NodesEtcdVersion)
	}
	for _, o := range k.manifests.Others {
		if k.cluster.Job.Secrets[o.Name] == nil && o.SecretHas("BEGIN CERTIFICATE") {
			return "the Secret " + o.Name + " contains a certificate, but the drill uses its own CA: list the node's files in backup-job.secrets"
		}
	}
	return ""
}

func (k *inKubernetes) trace(ctx context.Context, h jobHost) (run jobtrace.Run, err error) {
	for _, c := range k.manifests.Containers() {
		if c.Script == nil {
			continue
		}
		source := c.Script.Source
		file := jobtrace.File{Path: c.Script.Path, Text: source.Text(), Source: source.File, LineInSource: source.LineInFile}
		if file.Path == "" { // see cronjob.Tracer
			file.Path = c.Name
			file.Inserted = 1
		}
		run.Files = append(run.Files, file)
	}
	ctx, cancel := context.WithTimeout(ctx, k.site.Limit(runTimeout))
	defer cancel()
	run.Log, err = k.runner.Trace(ctx, cronjob.Tracer{Prelude: jobtrace.Prelude, Dir: jobtrace.Dir, Node: h.machine})
	return run, err
}

// confirm counts a missing program as a missing dependency of the drill only if the image is a substitute. Otherwise the user's
// cluster runs the same image, and would fail too.
func (k *inKubernetes) confirm(_ context.Context, _ jobHost, r result, s harness.Sighting) (harness.Sighting, error) {
	if s.Missing.Kind != harness.LacksProgram {
		return confirmByFiles(k.site, k.cluster, s), nil
	}
	if r.hasStandIn {
		s.Confirmed = &harness.Lack{Kind: harness.LacksProgram, Name: s.Missing.Name + " in an image of the job", Host: s.Missing.Host}
	}
	return s, nil
}
