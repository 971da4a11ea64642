package bootstrap

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
)

func TestJoiningWaitsOnlyWhileTheClusterVersionIsUndecided(t *testing.T) {
	const undecided = `{"etcdserver":"3.7.3","etcdcluster":"not_decided","storage":"unknown"}`
	for name, answers := range map[string][]string{
		"decided late": {undecided, undecided, `{"etcdserver":"3.7.3","etcdcluster":"3.7.0","storage":"3.7.0"}`},
		"not served":   {"404 page not found"},
	} {
		t.Run(name, func(t *testing.T) {
			var asked atomic.Int64
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				_, _ = fmt.Fprint(w, answers[min(int(asked.Add(1)), len(answers))-1])
			}))
			defer server.Close()
			err := awaitClusterVersion(t.Context(), observe.Target{Host: "m1", Endpoint: server.Listener.Addr().String()})
			if err != nil || int(asked.Load()) != len(answers) {
				t.Errorf("asked %d times, want %d: %v", asked.Load(), len(answers), err)
			}
		})
	}
}
