//go:build linux

package pods

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

// What the cluster refuses is said once, with one hint.
func TestRefusals(t *testing.T) {
	for _, c := range []struct {
		name, allowed string
		code          int
		reason        string
		hint          string
	}{
		{"no rights", "", 403, "Forbidden", "print the permissions"},
		{"a quota for pods", "/jobs", 403, "Forbidden", "print the permissions"},
		{"no namespace", "", 404, "NotFound", "check that the namespace drills is correct"},
	} {
		t.Run(c.name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				switch {
				case r.URL.Path == "/version":
					fmt.Fprint(w, `{}`)
				case c.allowed != "" && r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, c.allowed):
					fmt.Fprint(w, `{"kind":"Job","apiVersion":"batch/v1","metadata":{"name":"j"}}`)
				default:
					w.WriteHeader(c.code)
					fmt.Fprintf(w, `{"kind":"Status","apiVersion":"v1","status":"Failure","message":"refused","reason":%q,"code":%d}`, c.reason, c.code)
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
			if err == nil {
				_, err = k.Provision(t.Context(), harness.HostSpec{Name: "m1"})
				_ = k.Close(t.Context(), false) // it is refused too
			}
			if err == nil || strings.Count(err.Error(), "hint:") != 1 || !strings.Contains(err.Error(), c.hint) {
				t.Errorf("the error is\n%v", err)
			}
		})
	}
}
