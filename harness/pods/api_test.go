package pods

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
)

// A request without its namespace or selector would delete pods that are not the drill's.
func TestRemoveDeletesOnlyTheDrillsObjects(t *testing.T) {
	var requests []string
	pods := `{"metadata":{"name":"m1"}}`
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		request := r.Method + " " + r.URL.String()
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.Method == http.MethodDelete:
			request += " " + propagation(t, r.Body)
			fmt.Fprint(w, `{}`)
		case r.URL.Path == "/api/v1/namespaces/drills/pods":
			fmt.Fprintf(w, `{"items":[%s]}`, pods)
			pods = ""
		default:
			w.WriteHeader(http.StatusNotFound)
		}
		requests = append(requests, request)
	}))
	defer server.Close()
	client, err := newAPI(rest.Config{Host: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	if err := (&cluster{api: client, namespace: "drills"}).remove(t.Context(), "a1"); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"DELETE /apis/batch/v1/namespaces/drills/jobs/firedrill-a1 Foreground",
		"GET /api/v1/namespaces/drills/pods?labelSelector=firedrill.drill%3Da1",
		"DELETE /api/v1/namespaces/drills/pods/m1 Foreground",
		"GET /api/v1/namespaces/drills/pods?labelSelector=firedrill.drill%3Da1",
		"GET /apis/batch/v1/namespaces/drills/jobs/firedrill-a1",
	}
	if diff := cmp.Diff(want, requests); diff != "" {
		t.Errorf("requests (-want +got):\n%s", diff)
	}
}

// propagation returns the propagation policy of DeleteOptions in Kubernetes' protobuf encoding.
func propagation(t *testing.T, body io.Reader) string {
	var envelope runtime.Unknown
	var options metav1.DeleteOptions
	_, err := io.CopyN(io.Discard, body, int64(len("k8s\x00")))
	data, _ := io.ReadAll(body)
	if err != nil || envelope.Unmarshal(data) != nil || options.Unmarshal(envelope.Raw) != nil || options.PropagationPolicy == nil {
		t.Errorf("the body of a DELETE has no propagation policy: %q", data)
		return ""
	}
	return string(*options.PropagationPolicy)
}
