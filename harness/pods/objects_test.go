//go:build linux

package pods

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestHostsAvoidOnlyTheHostsOfTheirDrill(t *testing.T) {
	var s shape
	job := s.job("a1")
	term := s.host(job, "a1", "m1").Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution[0].PodAffinityTerm
	avoided, err := metav1.LabelSelectorAsSelector(term.LabelSelector)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		pod    string
		labels labels.Set
		want   bool
	}{
		{"another host", s.host(job, "a1", "m2").Labels, true},
		{"the pod of the Job", job.Spec.Template.Labels, false},
		{"a host of another drill", s.host(job, "b2", "m2").Labels, false},
	} {
		if got := avoided.Matches(c.labels); got != c.want {
			t.Errorf("%s is avoided: %t, want %t", c.pod, got, c.want)
		}
	}
}

// The API server refuses exec and attach without the name of a container if the pod has a sidecar.
func TestExecAndAttachNameOurContainer(t *testing.T) {
	named := map[string]chan string{"exec": make(chan string, 1), "attach": make(chan string, 1)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch resource := path.Base(r.URL.Path); {
		case named[resource] != nil:
			select {
			case named[resource] <- r.URL.Query().Get("container"):
			default:
			}
			w.WriteHeader(http.StatusBadRequest)
		case resource == "version":
			fmt.Fprint(w, `{}`)
		case r.Method == http.MethodPost && resource == "jobs":
			fmt.Fprint(w, `{"kind":"Job","apiVersion":"batch/v1","metadata":{"name":"j"}}`)
		case r.Method == http.MethodPost:
			fmt.Fprint(w, `{"kind":"Pod","apiVersion":"v1"}`)
		case strings.Contains(r.URL.RawQuery, hostLabel):
			container := hostContainer
			if strings.Contains(r.URL.Query().Get("labelSelector"), "!") {
				container = drillContainer
			}
			fmt.Fprintf(w, `{"kind":"PodList","apiVersion":"v1","items":[{"metadata":{"name":"p"},"status":{"podIP":"127.0.0.1",
				"containerStatuses":[{"name":%q,"state":{"running":{}}},{"name":"proxy","state":{"running":{}}}]}}]}`, container)
		default:
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	defer server.Close()
	config := filepath.Join(t.TempDir(), "config")
	if err := os.WriteFile(config, []byte(`{kind: Config, apiVersion: v1, current-context: here, contexts: [{name: here, context: {cluster: here}}], clusters: [{name: here, cluster: {server: "`+server.URL+`"}}]}`), 0o600); err != nil {
		t.Fatal(err)
	}
	r, err := New(t.Context(), Options{Image: "x:1", Kubeconfig: config, Namespace: "drills"})
	if err != nil {
		t.Fatal(err)
	}
	k, err := r.Build(t.Context(), "a1")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = k.Close(t.Context(), false) }() // the server refuses it
	if _, err := k.Provision(t.Context(), harness.HostSpec{Name: "m1"}); len(named["exec"]) == 0 {
		t.Fatalf("nothing was run in the pod: %v", err)
	}
	job := shape{}.job("a1")
	for resource, want := range map[string]string{
		"exec":   shape{}.host(job, "a1", "m1").Spec.Containers[0].Name,
		"attach": job.Spec.Template.Spec.Containers[0].Name,
	} {
		if got := <-named[resource]; got != want {
			t.Errorf("%s names the container %q, want %q", resource, got, want)
		}
	}
}
