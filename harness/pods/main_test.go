//go:build linux

package pods

import (
	"context"
	"os"
	"testing"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/runtimetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/onenode"
)

// TestMain lets this binary, of which the image of hosts is made, be whatever a pod or a test runs it as.
func TestMain(m *testing.M) {
	onenode.Main()
	if Main(os.Args) {
		return
	}
	if status, ran := agent.Main(os.Args); ran {
		os.Exit(status)
	}
	if runtimetest.Child(newRuntime) {
		return
	}
	klog.SetLogger(logr.Discard()) // as firedrill does
	os.Exit(m.Run())
}

// testOptions are those of all hosts here. KUBECONFIG names the cluster.
var testOptions = Options{Image: "firedrill-test:1", PullPolicy: "Never", StorageSize: "1Gi"}

func newRuntime() (harness.Runtime, error) { return New(context.Background(), testOptions) }
