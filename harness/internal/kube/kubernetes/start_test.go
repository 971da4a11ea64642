package kubernetes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"go.uber.org/goleak"
	"k8s.io/klog/v2"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
)

// TestMain makes the test binary Kubernetes' programs too: an API server that accepts everything and runs nothing, and
// controllers that do not start.
func TestMain(m *testing.M) {
	switch filepath.Base(os.Args[0]) {
	case programs.APIServer:
		serve()
	case programs.ControllerManager, programs.Scheduler:
		fmt.Fprintln(os.Stderr, "Error: unknown flag: --typo")
		os.Exit(1)
	}
	klog.SetLogger(logr.Discard()) // as firedrill does
	goleak.VerifyTestMain(m)
}

func serve() {
	port := ""
	for _, arg := range os.Args {
		if arg == "--version" {
			os.Exit(0)
		}
		if value, is := strings.CutPrefix(arg, "--secure-port="); is {
			port = value
		}
	}
	l, err := net.Listen("tcp", "127.0.0.1:"+port)
	if err != nil {
		panic(err)
	}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		object := map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": "kube-public"}}
		if r.Method == http.MethodPost {
			_ = json.NewDecoder(r.Body).Decode(&object)
		}
		if r.Method == http.MethodGet && strings.Contains(r.URL.Path, "/namespaces/default/") {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(object)
	}))
	server.Listener = l
	server.StartTLS()
	select {}
}

// A controller manager that does not start ends the drill at once, with the end of its log. Nothing is left of the
// control plane then: no process, no goroutine, no key.
func TestControllersThatDoNotStart(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	bin, dir := t.TempDir(), t.TempDir()
	for _, name := range []string{programs.APIServer, programs.ControllerManager, programs.Scheduler} {
		if err := os.Symlink(self, filepath.Join(bin, name)); err != nil {
			t.Fatal(err)
		}
	}
	ctx, broke := context.WithCancelCause(t.Context())
	began := time.Now()
	k, err := Start(ctx, Config{
		Programs: bin, Dir: dir, Endpoints: []string{"127.0.0.1:1"}, Now: func() time.Duration { return time.Since(began) },
		Say: t.Logf, Broke: broke,
	})
	if k != nil || err == nil || !strings.Contains(err.Error(), "failed to start") || !strings.Contains(err.Error(), "unknown flag: --typo") {
		t.Errorf("Start = %v, %v", k, err)
	}
	for _, name := range secrets {
		if _, err := os.Stat(filepath.Join(dir, "kubernetes", name)); !os.IsNotExist(err) {
			t.Errorf("%s is left: %v", name, err)
		}
	}
}

// New endpoints restart an API server that runs. They must not start one that the recovery has stopped.
func TestAnnounceLeavesTheAPIServerStopped(t *testing.T) {
	plane, err := newControlPlane(Config{Dir: t.TempDir(), Endpoints: []string{"127.0.0.1:1"}, Now: func() time.Duration { return 0 }, Say: t.Logf, Broke: func(error) {}})
	if err != nil {
		t.Fatal(err)
	}
	k := &Kubernetes{controlPlane: plane}
	defer k.Close()
	if err := errors.Join(k.clients(), k.Announce(t.Context(), []string{"127.0.0.1:2"})); err != nil {
		t.Fatal(err)
	}
	if k.apiServer.end(syscall.SIGKILL) {
		t.Error("the API server was started")
	}
}
