package pods

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/agent"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
)

// rack is the hosts of one cluster. It implements harness.Rack.
type rack struct {
	cluster *cluster
	shape   shape
	drill   string
	job     *batchv1.Job
	pulse   *pulse

	closing atomic.Bool
	hosts   agent.Hosts[*place]
}

// place is what a host name keeps: a pod, and the port by which we reach it.
type place struct {
	pod     string
	address string     // "": the pod is yet to be made
	port    *port.Port // nil: we reach the pod itself
}

func newRack(ctx context.Context, r *Runtime, drill string) (_ *rack, err error) {
	k := &rack{cluster: r.cluster, shape: r.shape, drill: drill, job: &batchv1.Job{}}
	err = k.cluster.jobs().create(ctx, k.shape.job(drill), k.job)
	if apierrors.IsAlreadyExists(err) || apierrors.IsForbidden(err) || apierrors.IsNotFound(err) {
		return nil, k.cluster.explain(err) // there is no Job, or it is another drill's
	}
	if err != nil { // the Job may be there all the same
		clean, cancel := closing(ctx)
		defer cancel()
		return nil, errors.Join(err, k.cluster.remove(clean, drill))
	}
	k.pulse = k.cluster.beat(drill)
	return k, nil
}

// Provision makes a host's pod, powers it on and shakes hands with its agent.
func (k *rack) Provision(ctx context.Context, spec harness.HostSpec) (harness.Host, error) {
	return k.hosts.Provision(ctx, spec, func(int) (*place, error) { return k.findPlace(spec.Name) },
		func(at *place) (*agent.Host, error) { return k.build(ctx, spec, at) })
}

func (k *rack) findPlace(host string) (at *place, err error) {
	at = &place{pod: ourName(k.drill) + "-" + host}
	if !k.cluster.inside {
		at.port, err = port.Reserve()
	}
	return at, err
}

func (k *rack) build(ctx context.Context, spec harness.HostSpec, at *place) (*agent.Host, error) {
	if at.address == "" {
		if err := k.create(ctx, spec.Name, at); err != nil {
			return nil, err
		}
	}
	m := &machine{rack: k, host: spec.Name, place: at}
	host, err := agent.NewHost(ctx, spec, m)
	if err != nil {
		clean, cancel := closing(ctx)
		defer cancel()
		return nil, errors.Join(err, m.Destroy(clean))
	}
	return host, nil
}

// create makes a host's pod and waits until it runs.
func (k *rack) create(ctx context.Context, host string, at *place) error {
	pods := k.cluster.pods()
	err := k.cluster.explain(pods.create(ctx, k.shape.host(k.job, k.drill, host), &corev1.Pod{}))
	if err == nil {
		err = k.pulse.await(ctx)
	}
	if err == nil {
		running, rerr := k.cluster.awaitRunning(ctx, fmt.Sprintf("%s=%s,%s=%s", drillLabel, k.drill, hostLabel, host))
		if err = rerr; err == nil {
			at.address = running.Status.PodIP
			return nil
		}
	}
	clean, cancel := closing(ctx)
	defer cancel()
	if gone := pods.delete(clean, at.pod, metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))}); !apierrors.IsNotFound(gone) {
		err = errors.Join(err, gone)
	}
	return err
}

// HowToEnter returns instructions to run a program on a host that was kept, which runs on.
func (k *rack) HowToEnter(host string) string {
	at, ok := k.hosts.Place(host)
	if !ok {
		return "there is no host " + host
	}
	return fmt.Sprintf("its pod is %s; run etcdctl with: kubectl exec -n %s %[1]s -c %[5]s -- etcdctl --endpoints=http(s)://%[3]s:%[4]d member list",
		at.pod, k.cluster.namespace, at.address, harness.ClientPort, hostContainer)
}

// closeLimit bounds Close: a node may take long to end a pod.
const closeLimit = time.Minute

// closing is a context for cleaning up, also when ctx has ended.
func closing(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), closeLimit)
}

// Close removes all that belongs to the drill, also when ctx has ended: an interrupted drill must clean up too. With
// keep the hosts run on, until `firedrill clean` removes them or their time is up.
func (k *rack) Close(ctx context.Context, keep bool) error {
	ctx, cancel := closing(ctx)
	defer cancel()
	k.closing.Store(true)
	places, again, err := k.hosts.Close(func(h *agent.Host) error {
		if keep {
			return watchdog.Keep(ctx, h)
		}
		return h.Destroy(ctx)
	})
	if again {
		return nil
	}
	all := []error{err}
	for _, at := range places {
		if at.port != nil {
			all = append(all, at.port.Release())
		}
	}
	if keep {
		all = append(all, k.keep(ctx))
	}
	k.pulse.stop()
	if !keep {
		all = append(all, k.cluster.remove(ctx, k.drill))
	}
	if err := errors.Join(all...); err != nil {
		return hint.Add(fmt.Errorf("tear down the hosts of drill %s: %w", k.drill, err),
			"Kubernetes will remove the remaining pods; check with: kubectl get pods -n %s -l %s=%s", k.cluster.namespace, drillLabel, k.drill)
	}
	return nil
}

// keep lets the drill's Job, which ends without us, stay with all that it owns.
func (k *rack) keep(ctx context.Context) error {
	stay := fmt.Appendf(nil, `{"spec":{"ttlSecondsAfterFinished":%d}}`, lifetime/time.Second)
	return k.cluster.explain(k.cluster.jobs().patch(ctx, k.job.Name, stay, &batchv1.Job{}))
}
