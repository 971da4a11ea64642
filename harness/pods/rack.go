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
	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// rack creates and removes the pods that act as a drill's hosts. It implements harness.Rack.
type rack struct {
	cluster *cluster
	shape   shape
	drill   string
	job     *batchv1.Job
	pulse   *pulse

	closing atomic.Bool
	hosts   agent.Hosts[*place]
}

// place is the pod and the forwarded local port assigned to a host name. A replacement host with the same name reuses them.
type place struct {
	pod     string
	address string     // the pod's IP address; "" until the pod is created
	port    *port.Port // nil if the pod is reachable directly
}

func newRack(ctx context.Context, r *Runtime, drill string) (_ *rack, err error) {
	k := &rack{cluster: r.cluster, shape: r.shape, drill: drill, job: &batchv1.Job{}}
	err = k.cluster.jobs().create(ctx, k.shape.job(drill), k.job)
	if apierrors.IsAlreadyExists(err) || apierrors.IsForbidden(err) || apierrors.IsNotFound(err) {
		return nil, k.cluster.explain(err) // nothing to clean up: no Job was created, or it belongs to another drill
	}
	if err != nil { // the Job may have been created despite the error
		clean, cancel := closing(ctx)
		defer cancel()
		return nil, errors.Join(err, k.cluster.remove(clean, drill))
	}
	k.pulse = k.cluster.beat(drill)
	return k, nil
}

// Provision creates a host's pod, powers the host on and connects to its agent.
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

// HowToEnter returns instructions for running a command on a host that was left running after the drill.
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

// EraseIfAbandoned implements optional.ErasingRack. Kubernetes deletes the pods, but a storage class may retain their volumes.
func (k *rack) EraseIfAbandoned() error {
	k.hosts.EraseIfAbandoned()
	return nil
}

// closing returns a context for cleanup that stays valid after ctx is canceled.
func closing(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), closeLimit)
}

// Close removes all objects of the drill, even if ctx is done, because an interrupted drill must clean up too. With keep, the
// hosts continue to run until `firedrill clean` removes them or their lifetime expires.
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

// keep extends the Job's TTL, so that the Job and the pods that it owns remain after firedrill stops sending heartbeats.
func (k *rack) keep(ctx context.Context) error {
	stay := fmt.Appendf(nil, `{"spec":{"ttlSecondsAfterFinished":%d}}`, lifetime/time.Second)
	return k.cluster.explain(k.cluster.jobs().patch(ctx, k.job.Name, stay, &batchv1.Job{}))
}
