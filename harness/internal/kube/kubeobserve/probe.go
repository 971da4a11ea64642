package kubeobserve

import (
	"context"
	"fmt"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// probe writes through the API server continuously, and records the gaps in which no write succeeded.
type probe struct {
	client dynamic.ResourceInterface
	now    func() time.Duration

	mu   sync.Mutex
	from time.Duration // the first success since the last gap
	last time.Duration // the last success
	gaps []harness.KubernetesGap
}

const (
	probeName    = "firedrill-probe"
	probeTimeout = time.Second
)

func newProbe(client dynamic.Interface, now func() time.Duration) *probe {
	// The probe's ConfigMap changes constantly, so it is kept out of the namespace whose caches are compared with etcd.
	return &probe{client: client.Resource(kindOf("configmap").resource).Namespace(helperNamespace), now: now}
}

func (p *probe) create(ctx context.Context) error {
	object := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": probeName}}}
	_, err := p.client.Create(ctx, object, metav1.CreateOptions{})
	p.last = p.now()
	return err
}

// run writes until ctx ends.
func (p *probe) run(ctx context.Context, every time.Duration) {
	n := 0
	wait.Repeat(ctx, every, func(ctx context.Context) {
		n++
		once, cancel := context.WithTimeout(ctx, probeTimeout)
		_, err := p.client.Patch(once, probeName, types.MergePatchType, fmt.Appendf(nil, `{"data":{"n":"%d"}}`, n), metav1.PatchOptions{})
		cancel()
		if err == nil {
			p.succeeded()
		}
	})
}

func (p *probe) succeeded() {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.now()
	if now-p.last > harness.KubernetesGapThreshold {
		p.gaps = append(p.gaps, harness.KubernetesGap{From: p.last, Until: now})
		p.from = now
	}
	p.last = now
}

// answering returns how long writes have been succeeding without a gap, or 0 during a gap.
func (p *probe) answering() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.now()-p.last > harness.KubernetesGapThreshold {
		return 0
	}
	return p.last - p.from
}

// since returns the gaps that ended after offset, and the current gap, if any.
func (p *probe) since(offset time.Duration) []harness.KubernetesGap {
	p.mu.Lock()
	defer p.mu.Unlock()
	gaps := []harness.KubernetesGap{}
	for _, gap := range p.gaps {
		if gap.Until > offset {
			gaps = append(gaps, gap)
		}
	}
	if p.now()-p.last > harness.KubernetesGapThreshold {
		gaps = append(gaps, harness.KubernetesGap{From: p.last})
	}
	return gaps
}
