package cli

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
)

// fakeEngine is `engine COMPONENT ARCH`. It serves an engine at $SOCKET, and sets DOCKER_HOST. The engine has the images
// "here" and "foreign". It creates the file "changed" if it is asked to change anything.
func fakeEngine(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: engine COMPONENT native|ARCH")
	}
	arch, changed := strings.Replace(args[1], "native", runtime.GOARCH, 1), ts.MkAbs("changed")
	answers := map[string]string{
		"/_ping":               "OK",
		"/version":             fmt.Sprintf(`{"Version":"9.9","ApiVersion":"1.41","Os":"linux","Arch":%q,"Components":[{"Name":%q}]}`, arch, args[0]),
		"/networks/bridge":     `{"Options":{"com.docker.network.bridge.name":"lo"},"IPAM":{"Config":[{"Subnet":"127.0.0.0/8"}]}}`,
		"/images/json":         "[]",
		"/images/here/json":    fmt.Sprintf(`{"Os":"linux","Architecture":%q}`, arch),
		"/images/foreign/json": `{"Os":"linux","Architecture":"pdp11"}`,
	}
	dir, err := os.MkdirTemp(ts.Getenv("TMPDIR"), "")
	ts.Check(err)
	l, err := net.Listen("unix", filepath.Join(dir, "s"))
	ts.Check(err)
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.Method != http.MethodHead {
			_ = os.WriteFile(changed, nil, 0o600)
		}
		w.Header().Set("Api-Version", "1.41")
		answer, ok := answers[strings.TrimPrefix(r.URL.Path, "/v1.41")]
		if !ok {
			w.WriteHeader(http.StatusNotFound)
		}
		fmt.Fprint(w, answer)
	})}}
	server.Start()
	ts.Defer(server.Close)
	ts.Setenv("SOCKET", l.Addr().String())
	ts.Setenv("DOCKER_HOST", "unix://"+l.Addr().String())
}

// fakeControlPlane is `kubebin VERSION`. It creates the directory VERSION, whose kube-apiserver prints that version.
func fakeControlPlane(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: kubebin VERSION")
	}
	self, err := os.Executable()
	ts.Check(err)
	dir := ts.MkAbs(args[0])
	ts.Check(os.Mkdir(dir, 0o755))
	for _, name := range []string{programs.APIServer, programs.ControllerManager, programs.Scheduler} {
		ts.Check(os.Symlink(self, filepath.Join(dir, name)))
	}
}
