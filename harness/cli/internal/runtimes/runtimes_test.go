//go:build linux

package runtimes

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness/container"
)

// foreignEngine makes DOCKER_HOST a mock of an engine whose bridge this machine does not have. It reports whether its
// containers were listed.
func foreignEngine(t *testing.T, network, address string) (listed *atomic.Bool) {
	listed = &atomic.Bool{}
	l, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Api-Version", "1.41")
		switch path.Base(r.URL.Path) {
		case "version":
			fmt.Fprintf(w, `{"Version":"99.0","Os":"linux","Arch":%q}`, runtime.GOARCH)
		case "bridge":
			fmt.Fprint(w, `{"Options":{"com.docker.network.bridge.name":"no-such-bridge"}}`)
		default:
			if strings.HasSuffix(r.URL.Path, "/containers/json") {
				listed.Store(true)
			}
			fmt.Fprint(w, "null")
		}
	})}}
	server.Start()
	t.Cleanup(server.Close)
	t.Setenv("DOCKER_HOST", network+"://"+l.Addr().String())
	return listed
}

// GitHub mounts the socket of the runner's engine into every job that is a container.
func TestAutoUsesProcessesInAJobContainer(t *testing.T) {
	if _, err := os.Stat("/.dockerenv"); err != nil {
		t.Skip("this test does not run in a container")
	}
	foreignEngine(t, "unix", filepath.Join(t.TempDir(), "s"))
	if name, why := (Options{Runtime: "auto"}).Choose(t.Context()); name != "process" || !strings.Contains(why, "firedrill runs in a container") {
		t.Errorf("the runtime is %s, %s", name, why)
	}
}

func TestAutoUsesProcessesBesideAForwardedEngine(t *testing.T) {
	foreignEngine(t, "tcp", "127.0.0.1:0")
	if name, why := (Options{Runtime: "auto"}).Choose(t.Context()); name != "process" || !strings.Contains(why, "cannot reach the hosts' ports") || strings.Contains(why, "hint") {
		t.Errorf("the runtime is %s, %s", name, why)
	}
}

func TestCleanChecksAnEngineThatCannotRunHosts(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	listed := foreignEngine(t, "tcp", "127.0.0.1:0")
	var told strings.Builder
	if _, err := Clean(t.Context(), &told); err != nil || !listed.Load() {
		t.Errorf("containers were listed: %v; the error is %v, and it says %q", listed.Load(), err, told.String())
	}
}

func TestRealHostsWaitLongerForAnEngineThanAuto(t *testing.T) {
	if err := embedded.Static(); err != nil {
		t.Skip(err)
	}
	asked, idle := make(chan struct{}, 16), make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		asked <- struct{}{}
		<-idle
		w.Header().Set("Api-Version", "1.41")
		fmt.Fprint(w, `{"Os":"linux","Arch":"pdp11"}`)
	}))
	defer server.Close()
	t.Setenv("DOCKER_HOST", "tcp://"+server.Listener.Addr().String())
	checked := make(chan error)
	go func() { checked <- CheckEngine(t.Context(), Options{Cluster: "systemd"}) }()
	<-asked
	Options{Runtime: "auto"}.Choose(t.Context()) // it begins later, and gives up
	close(idle)
	if err := <-checked; !errors.Is(err, container.ErrUnfit) {
		t.Errorf("got %v, want an error about the engine's answer", err)
	}
}
