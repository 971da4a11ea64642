package extract

import (
	"fmt"
	"strings"
	"testing"
)

const readyPod = `,"status":{"conditions":[{"type":"Ready","status":"True"}]}`

func (s shop) workload(kind, metadata, fields string) {
	s.put("/k/"+strings.ToLower(kind)+"s/shop/app", strings.Replace(inJSON(kind, "shop", "app", metadata, fields), "v1", "apps/v1", 1))
}

// podOf adds a Pod of the workload app, with one label.
func (s shop) podOf(kind, name, label, fields string) {
	s.add("pods", "Pod", name, strings.Replace(ownedBy(kind, "app"), "v1", "apps/v1", 1)+`,"labels":{`+label+"}", fields)
}

func (s shop) daemonSet(generation int) {
	s.workload("DaemonSet", fmt.Sprintf(`,"annotations":{"deprecated.daemonset.template.generation":"%d"}`, generation), `,"spec":{"minReadySeconds":30}`)
}

func TestADaemonSetWaitsForItsOldPods(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.daemonSet(2)
	s.podOf("DaemonSet", "served", `"pod-template-generation":"1"`, readyPod)
	s.podOf("DaemonSet", "crashed", `"pod-template-generation":"1"`, "")
	s.podOf("DaemonSet", "new", `"pod-template-generation":"2"`, "")

	result := extracted(t, Options{Backup: s.save(), Namespace: "shop"})
	wantText(t, result.Text(), "Pod/new (left out: owned)")
	wantNoText(t, written(t, result, "old-pods/12-pod.yaml"), "crashed")
	wantText(t, fmt.Sprint(result.Commands), "/old-pods")
	wantNoText(t, fmt.Sprint(result.Commands), "/rollouts")
	wantText(t, result.Rollouts[0], "condition=Ready", "/old-pods && sleep 31")
	wantText(t, result.Rollouts[1], "create -f "+result.Written+"/rollouts/17-daemonset.apps.yaml")
}

func TestOnlyAParallelStatefulSetWaitsForItsOldPods(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.podOf("StatefulSet", "app-0", `"controller-revision-hash":"old"`, readyPod)
	for policy, want := range map[string]int{"OrderedReady": 0, "Parallel": 2} {
		s.workload("StatefulSet", "", `,"spec":{"podManagementPolicy":"`+policy+`"},"status":{"updateRevision":"new"}`)
		result := extracted(t, Options{Backup: s.save(), Namespace: "shop"})
		if result.Missing != 3 || len(result.Rollouts) != want {
			t.Errorf("%s: got %s, want three objects, and %d last commands", policy, result.Text(), want)
		}
	}
}

func TestPodsOfAFinishedRolloutStayDeleted(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.daemonSet(1)
	s.podOf("DaemonSet", "retired", `"pod-template-generation":"1"`, readyPod)
	o := Options{Backup: s.save(), Namespace: "shop"}
	s.daemonSet(2)
	s.deletePrefix("/k/pods/")
	s.podOf("DaemonSet", "new", `"pod-template-generation":"2"`, readyPod)
	s.deleteNamespace()
	o.Against = s.save()
	wantText(t, extracted(t, o).Text(), "Pod/retired (left out: owned)")
}
