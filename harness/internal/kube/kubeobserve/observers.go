package kubeobserve

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/client"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/kubernetes/programs"
)

// Config describes a cluster to its observers.
type Config struct {
	Version string       // for the record
	Client  *rest.Config // an administrator's
	// AuditLog returns the lines that all API servers have logged under apiserverconfig.AuditPolicy.
	AuditLog func(context.Context) ([]byte, error)
	Prefix   string   // of the cluster's keys in etcd
	Workers  []string // the names of the simulated nodes
	// Pause is between comparisons of the informers with etcd, and so the error of their figures. The probe writes five
	// times as often.
	Pause time.Duration

	Endpoints []string    // etcd's, as host:port
	TLS       *tls.Config // nil: etcd does not use TLS

	Now   func() time.Duration // offset from the drill's start
	Say   func(format string, args ...any)
	Broke func(error) // is called if this package fails
}

// Observers are the clients that watch a cluster.
type Observers struct {
	config     Config
	admin      dynamic.Interface
	objects    *objects
	kubelets   *kubelets
	probe      *probe
	canary     *canary
	informers  *informers   // never restarted
	restarted  *restartable // informers that are restarted whenever kube-controller-manager is
	comparison *comparison
	etcd       *clientv3.Client
	election   string // as in the record

	begun  time.Time // wall clock at offset began
	began  time.Duration
	struck time.Duration
	ready  map[string]running // pods that ran at the strike
	// controllersBack is since when the controllers act on the recovered cluster; 0: they were not seen to.
	controllersBack time.Duration

	watching sync.WaitGroup
	running  context.Context
	stop     context.CancelFunc
}

// New returns observers that ask nothing before Start. The caller must close them.
func New(c Config) (_ *Observers, err error) {
	made := map[string]dynamic.Interface{}
	for _, agent := range []string{"firedrill", "kubelet", "controllers", "probe"} {
		own := rest.CopyConfig(c.Client)
		own.UserAgent = agent
		if made[agent], err = dynamic.NewForConfig(own); err != nil {
			return nil, err
		}
	}
	o := &Observers{config: c, admin: made["firedrill"], begun: time.Now(), began: c.Now()}
	if o.etcd, err = client.New(c.Endpoints, c.TLS); err != nil {
		return nil, err
	}
	o.running, o.stop = context.WithCancel(context.Background())
	o.objects = newObjects(o.admin)
	o.probe = newProbe(made["probe"], c.Now)
	o.canary = newCanary(o.admin)
	o.restarted = &restartable{client: made["controllers"]}
	o.kubelets = newKubelets(made["kubelet"], c.Workers, func() []*unstructured.Unstructured { return o.informers.pods() }, c.Now)
	return o, nil
}

// Answers returns an error unless the API server is ready.
func (o *Observers) Answers(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	// The namespace is created when the API server is up, and roles by then too.
	_, err := o.admin.Resource(namespaces).Get(ctx, aside, metav1.GetOptions{})
	return err
}

// Answering returns for how long every write through the API server has succeeded; 0: the last one did not.
func (o *Observers) Answering() time.Duration { return o.probe.answering() }

// SetEndpoints names other members of etcd.
func (o *Observers) SetEndpoints(endpoints []string) { o.etcd.SetEndpoints(endpoints...) }

// Start creates workers and objects, begins to watch, and returns when all workloads run.
func (o *Observers) Start(ctx context.Context) error {
	definitions, err := read(definitionYAML)
	if err != nil {
		return err
	}
	if _, err := o.admin.Resource(crds).Create(ctx, definitions[0], metav1.CreateOptions{}); err != nil {
		return fmt.Errorf("create %s: %w", definitions[0].GetName(), err)
	}
	if err := errors.Join(o.kubelets.register(ctx), o.probe.create(ctx), o.canary.create(ctx)); err != nil {
		return err
	}
	o.informers = newInformers(o.kubelets.client)
	o.comparison = &comparison{etcd: o.stored, now: o.config.Now, of: []*compared{
		{name: harness.InformerAPIServer, holds: listed(o.admin)},
		{name: harness.InformerControllers, holds: o.restarted.versions},
		{name: harness.InformerClient, holds: o.informers.versions},
	}}
	o.ControllersRun(true)
	o.watch(o.kubelets.run)
	o.watch(func(ctx context.Context) { o.probe.run(ctx, o.config.Pause/5) })
	o.watch(func(ctx context.Context) { o.comparison.run(ctx, o.config.Pause) })
	if err := o.objects.create(ctx); err != nil {
		return err
	}
	_, err = o.leader(ctx) // the controllers have acted, so with leader election the lease exists
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("read the lease of %s: %w", programs.ControllerManager, err)
	}
	o.election = map[bool]string{true: "on", false: "off"}[err == nil]
	return nil
}

// watch runs a function until Record or Close.
func (o *Observers) watch(run func(context.Context)) {
	o.watching.Go(func() {
		if err := crew.Caught(func() { run(o.running) }); err != nil {
			o.config.Broke(fmt.Errorf("watch Kubernetes: %w", err))
		}
	})
}

func (o *Observers) stored(ctx context.Context) (versions, error) {
	return stored(ctx, o.etcd, o.config.Prefix)
}

// Change creates, changes and deletes objects, and returns when the pods are as asked for.
func (o *Observers) Change(ctx context.Context) error {
	o.config.Say("clients create, change and delete objects")
	return o.objects.alter(ctx)
}

// Struck notes that the disaster begins now.
func (o *Observers) Struck() {
	o.struck = o.config.Now()
	o.ready = o.kubelets.struck()
}

const (
	// quiet is for how long controllers must have acted, and nothing may have changed, before the control plane counts
	// as settled.
	quiet = 5 * time.Second
	// settleTimeout is how long that may take. With leader election, a controller manager that was restarted leads about 20 s
	// later.
	settleTimeout = 40 * time.Second
)

// Settle waits until the controllers act, every informer is right and no object changes any more, or settleTimeout ends.
func (o *Observers) Settle(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, settleTimeout)
	defer cancel()
	err := wait.Until(ctx, 10*wait.Often, "Kubernetes has settled", func(ctx context.Context) (bool, string) {
		act, why := o.controllersAct(ctx)
		if act && o.comparison.calm() < quiet {
			return false, "objects or informers are still changing"
		}
		return act, why
	})
	if err != nil {
		o.config.Say("Kubernetes has not settled: %v", err)
	}
	if o.config.Now()-o.controllersBack < quiet {
		o.controllersBack = 0 // too late to tell what they do
	}
}

// controllersAct reports whether the controllers have acted on the recovered cluster for a while.
func (o *Observers) controllersAct(ctx context.Context) (bool, string) {
	if o.controllersBack == 0 {
		observed, why := o.canary.observed(ctx)
		if !observed {
			return false, why
		}
		o.controllersBack = o.config.Now()
	}
	return o.config.Now()-o.controllersBack > quiet, "the controllers have only just resumed"
}

// offset returns the offset of a moment by the wall clock.
func (o *Observers) offset(at time.Time) time.Duration { return o.began + at.Sub(o.begun) }

// Record ends the watch, and returns the observations since the strike, without Components.
func (o *Observers) Record(ctx context.Context) *harness.KubernetesRecord {
	gaps := o.probe.since(o.struck) // before the probe ends, which is no gap
	o.stop()
	o.watching.Wait()
	r := &harness.KubernetesRecord{
		Version: o.config.Version, Gaps: gaps, ControllersBack: o.controllersBack, ReadyPods: len(o.ready),
		Changed: len(o.objects.told), Wrong: []harness.WrongObject{}, LeaderElection: o.election,
	}
	r.Informers, r.EtcdBack = o.comparison.records()
	if r.EtcdBack < o.struck {
		r.EtcdBack = 0 // a read had failed before
	}
	var auditErr error
	r.Disturbed, auditErr = o.disturbed(ctx)
	wrong, err := o.objects.compare(ctx)
	if err := errors.Join(auditErr, err); err != nil {
		r.Error = err.Error()
		return r
	}
	r.Wrong = wrong
	there, err := o.stored(ctx)
	if err != nil {
		r.Error = fmt.Sprintf("read Kubernetes' objects from etcd: %v", err)
		return r
	}
	r.Unready = o.kubelets.unready(func(workload string) bool { return there[workload] > 0 })
	return r
}

// disturbed returns the pods that ran at the strike, and that a controller has deleted since.
func (o *Observers) disturbed(ctx context.Context) ([]harness.DisturbedPod, error) {
	pods := []harness.DisturbedPod{}
	log, err := o.config.AuditLog(ctx)
	if err != nil {
		return pods, err
	}
	deleted, err := deletions(log)
	for _, d := range deleted {
		if pod, was := o.ready[d.pod]; was && o.offset(d.at) >= o.struck {
			pods = append(pods, harness.DisturbedPod{Pod: d.pod, Workload: pod.workload, By: d.by, At: o.offset(d.at)})
		}
	}
	return pods, err
}

// Close ends all clients.
func (o *Observers) Close() error {
	o.stop()
	o.watching.Wait()
	if o.informers != nil {
		o.informers.close()
	}
	o.ControllersRun(false)
	return o.etcd.Close()
}
