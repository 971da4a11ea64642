package extract

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// startTime is the least age of a ready Pod. A controller treats a Pod differently while its containers start.
const startTime = 3 * time.Second

// node plays the scheduler, the kubelets of two nodes and a provisioner of volumes. A Pod becomes ready when its claims are bound,
// unless its image is "broken".
type node struct {
	client *http.Client
	url    string
}

func (p *controlPlane) playNode() {
	// The API server has made its own certificate, and listens on the loopback address.
	n := node{&http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}, fmt.Sprintf("https://127.0.0.1:%d/api/v1/", p.port)}
	ctx := p.t.Context()
	for _, name := range []string{"n1", "n2"} {
		n.call(ctx, http.MethodPost, "nodes", fmt.Sprintf(`{"metadata": {"name": %q}}`, name), nil)
		n.call(ctx, http.MethodPatch, "nodes/"+name, `{"spec": {"taints": null}}`, nil)
	}
	var running sync.WaitGroup
	running.Go(func() {
		for tick := time.Tick(200 * time.Millisecond); ctx.Err() == nil; <-tick {
			var claims corev1.PersistentVolumeClaimList
			var pods corev1.PodList
			n.call(ctx, http.MethodGet, "pods", "", &pods)
			n.call(ctx, http.MethodGet, "persistentvolumeclaims", "", &claims) // second, so that no Pod is newer
			for _, claim := range claims.Items {
				n.provision(ctx, claim)
			}
			for _, pod := range pods.Items {
				n.run(ctx, pod, claims.Items)
			}
		}
	})
	p.t.Cleanup(running.Wait)
}

// call ignores failures, because the next round tries again.
func (n node) call(ctx context.Context, method, path, body string, answer any) {
	request, err := http.NewRequestWithContext(ctx, method, n.url+path, strings.NewReader(body))
	if err != nil {
		return
	}
	request.Header.Set("Authorization", "Bearer token")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := n.client.Do(request)
	if err != nil {
		return
	}
	defer response.Body.Close()
	_ = json.NewDecoder(response.Body).Decode(&answer)
}

// provision acts as an external provisioner does: only after the controller has found no volume for the claim.
func (n node) provision(ctx context.Context, c corev1.PersistentVolumeClaim) {
	if c.Spec.VolumeName != "" || c.DeletionTimestamp != nil || c.Annotations["volume.kubernetes.io/storage-provisioner"] == "" {
		return
	}
	policy := corev1.PersistentVolumeReclaimRetain
	if c.Name == "logs" {
		policy = corev1.PersistentVolumeReclaimDelete // nobody deletes it, as if the provisioner were slow
	}
	n.call(ctx, http.MethodPost, "persistentvolumes", fmt.Sprintf(`{"metadata": {"name": "pvc-%s", "annotations": {"pv.kubernetes.io/provisioned-by": "disk.example.com"}}, "spec": {"capacity": {"storage": "1Gi"},
		"accessModes": ["ReadWriteOnce"], "storageClassName": "disk", "persistentVolumeReclaimPolicy": %q,
		"csi": {"driver": "disk.example.com", "volumeHandle": %[1]q}, "claimRef": {"namespace": %[3]q, "name": %q, "uid": %[1]q}}}`, c.UID, policy, c.Namespace, c.Name), nil)
}

func (n node) run(ctx context.Context, pod corev1.Pod, claims []corev1.PersistentVolumeClaim) {
	path := "namespaces/" + pod.Namespace + "/pods/" + pod.Name
	waits := slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && !slices.ContainsFunc(claims, func(c corev1.PersistentVolumeClaim) bool {
			return c.Namespace == pod.Namespace && c.Name == v.PersistentVolumeClaim.ClaimName && c.Status.Phase == corev1.ClaimBound && c.DeletionTimestamp == nil
		})
	})
	switch {
	case pod.DeletionTimestamp != nil:
		n.call(ctx, http.MethodDelete, path, fmt.Sprintf(`{"gracePeriodSeconds": 0, "preconditions": {"uid": %q}}`, pod.UID), nil)
	case waits:
	case pod.Spec.NodeName == "":
		target := "n1"
		if a := pod.Spec.Affinity; a != nil { // of a DaemonSet
			target = a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms[0].MatchFields[0].Values[0]
		}
		n.call(ctx, http.MethodPost, path+"/binding", fmt.Sprintf(`{"metadata": {"name": %q, "uid": %q}, "target": {"name": %q}}`, pod.Name, pod.UID, target), nil)
	case pod.Status.Phase == corev1.PodPending && pod.Spec.Containers[0].Image != "broken" && time.Since(pod.CreationTimestamp.Time) > startTime:
		n.call(ctx, http.MethodPatch, path+"/status",
			fmt.Sprintf(`{"metadata": {"uid": %q}, "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": %q}]}}`,
				pod.UID, time.Now().UTC().Format(time.RFC3339)), nil)
	}
}
