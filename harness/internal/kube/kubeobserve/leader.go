package kubeobserve

import (
	"context"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// ControllersRun notes that kube-controller-manager has started or ended.
func (o *Observers) ControllersRun(runs bool) { o.restarted.restart(runs) }

// FollowLeader calls ControllersRun for each new leader, because a kube-controller-manager starts its informers when it is
// elected (Run in cmd/kube-controller-manager/app).
func (o *Observers) FollowLeader() {
	o.watch(func(ctx context.Context) {
		var leaders []string
		wait.Repeat(ctx, time.Second, func(ctx context.Context) {
			leader, _ := o.leader(ctx)
			if leader == "" || slices.Contains(leaders, leader) { // a restore brings back the lease of an earlier one
				return
			}
			leaders = append(leaders, leader)
			if len(leaders) > 1 {
				node, _, _ := strings.Cut(leader, "_")
				o.config.Say("%s on %s is the new leader", programs.ControllerManager, node)
				o.ControllersRun(true)
			}
		})
	})
}

// leader returns the holder of kube-controller-manager's lease, which differs at each start.
func (o *Observers) leader(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	lease, err := o.admin.Resource(kindOf("lease").resource).Namespace("kube-system").Get(ctx, programs.ControllerManager, metav1.GetOptions{})
	if err != nil {
		return "", err
	}
	holder, _, err := unstructured.NestedString(lease.Object, "spec", "holderIdentity")
	return holder, err
}
