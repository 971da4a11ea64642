//go:build linux

package pods

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/runtimetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/onenode"
)

func TestPods(t *testing.T) {
	needs.Declare(t, needs.Kubernetes, needs.Slow)
	node := onenode.Open(t)
	if err := node.LoadProgram(t.Context(), testOptions.Image, "/proc/self/exe"); err != nil {
		t.Fatal(err)
	}
	t.Setenv("KUBECONFIG", node.Kubeconfig)
	SetDefaultEventuallyTimeout(time.Minute)
	SetDefaultEventuallyPollingInterval(50 * time.Millisecond)
	RegisterFailHandler(Fail)
	RunSpecs(t, "the kubernetes runtime")
}

var _ = Describe("pods", func() {
	runtimetest.Specs(newRuntime, runtimetest.Options{
		Within:             3 * time.Minute,
		RemovedWithHarness: true,
		Sweep:              func(ctx context.Context) ([]string, error) { return Sweep(ctx, testOptions) },
		Leftovers:          leftovers,
	})
})

// leftovers lists what the cluster has of a drill.
func leftovers(drill string) (left []string) {
	ctx, ours := context.Background(), drillLabel+"="+drill
	c, err := connect(ctx, testOptions)
	Expect(err).NotTo(HaveOccurred())
	var jobs batchv1.JobList
	Expect(c.jobs().list(ctx, ours, &jobs)).To(Succeed())
	for _, j := range jobs.Items {
		left = append(left, "job "+j.Name)
	}
	var pods corev1.PodList
	Expect(c.pods().list(ctx, ours, &pods)).To(Succeed())
	for _, p := range pods.Items {
		left = append(left, "pod "+p.Name)
	}
	var claims corev1.PersistentVolumeClaimList
	Expect(collection{c.api.core, c.namespace, "persistentvolumeclaims"}.list(ctx, ours, &claims)).To(Succeed())
	for _, v := range claims.Items {
		left = append(left, "claim "+v.Name)
	}
	return left
}
