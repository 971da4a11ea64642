package kubeobserve

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
)

// canary is a Deployment without pods, used to detect whether the controllers are active. After it is patched, an active
// controller updates its status.observedGeneration.
type canary struct {
	client  dynamic.ResourceInterface
	changes int
	first   int64 // the generation of the first patch since the fault; 0 before that patch
}

const canaryName = "firedrill-canary"

func newCanary(client dynamic.Interface) *canary {
	return &canary{client: client.Resource(kindOf("deployment").resource).Namespace(helperNamespace)}
}

func (c *canary) create(ctx context.Context) error {
	_, err := c.client.Create(ctx, deployment(canaryName, 0), metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("create deployment/%s: %w", canaryName, err)
	}
	return nil
}

// observed patches the canary, and reports whether a controller has observed any patch since the fault. It patches on every
// call, because a controller may have missed earlier patches.
func (c *canary) observed(ctx context.Context) (bool, string) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	c.changes++
	is, err := c.client.Patch(ctx, canaryName, types.MergePatchType, fmt.Appendf(nil, `{"spec":{"minReadySeconds":%d}}`, c.changes), metav1.PatchOptions{})
	if err != nil {
		return false, err.Error()
	}
	if c.first == 0 {
		c.first = is.GetGeneration()
	}
	seen, _, _ := unstructured.NestedInt64(is.Object, "status", "observedGeneration")
	return seen >= c.first, "no controller has observed a change"
}
