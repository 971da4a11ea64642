package pods

import (
	"context"
	"errors"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// Sweep removes the leftovers of finished drills from the configured namespace: hosts that were kept, and objects that
// Kubernetes has not garbage-collected. It returns one message per drill. Running drills are not touched.
func Sweep(ctx context.Context, o Options) (lines []string, err error) {
	c, err := connect(ctx, o)
	if err != nil {
		return nil, err
	}
	return c.sweep(ctx)
}

func (c *cluster) sweep(ctx context.Context) (lines []string, err error) {
	var jobs batchv1.JobList
	if err := c.jobs().list(ctx, drillLabel, &jobs); err != nil {
		return nil, fmt.Errorf("look for drills in the namespace %s: %w", c.namespace, c.explain(err))
	}
	for _, job := range jobs.Items {
		kept := job.Spec.TTLSecondsAfterFinished != nil && *job.Spec.TTLSecondsAfterFinished > 0
		if !kept && job.Status.Succeeded+job.Status.Failed == 0 {
			continue // the drill is still running
		}
		drill := job.Labels[drillLabel]
		if gone := c.remove(ctx, drill); gone != nil {
			err = errors.Join(err, fmt.Errorf("drill %s: %w", drill, gone))
			continue
		}
		lines = append(lines, fmt.Sprintf("drill %s: removed its pods from the namespace %s", drill, c.namespace))
	}
	return lines, err
}

// remove deletes a drill's Job and pods, and waits until they are gone.
func (c *cluster) remove(ctx context.Context, drill string) error {
	ctx, cancel := context.WithTimeout(ctx, closeLimit)
	defer cancel()
	// With foreground deletion an object disappears only after its dependents, so a pod outlasts its volume claim.
	deletion := metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationForeground)}
	jobs := c.jobs()
	pods := c.pods()
	if err := jobs.delete(ctx, ourName(drill), deletion); err != nil && !apierrors.IsNotFound(err) {
		return c.explain(err)
	}
	deleted := map[string]bool{}
	return wait.UntilOr(ctx, startInterval, "Kubernetes has removed the pods", func(ctx context.Context) (bool, string, error) {
		var left corev1.PodList
		if err := pods.list(ctx, drillLabel+"="+drill, &left); err != nil {
			return false, "", c.explain(err)
		}
		for _, p := range left.Items {
			if deleted[p.Name] {
				continue
			}
			if err := pods.delete(ctx, p.Name, deletion); err != nil && !apierrors.IsNotFound(err) {
				return false, "", c.explain(err)
			}
			deleted[p.Name] = true
		}
		if len(left.Items) > 0 {
			return false, fmt.Sprintf("%s still exists", left.Items[0].Name), nil
		}
		err := jobs.get(ctx, ourName(drill), &batchv1.Job{})
		return apierrors.IsNotFound(err), "the drill's Job still exists", nil
	})
}
