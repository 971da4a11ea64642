package cli

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/download"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// requestsOf runs a command line with an empty mirror of etcd on loopback. It returns the requested paths, and the errors.
func requestsOf(t *testing.T, line string) (requests, stderr string, code int) {
	s := newTestApp(t)
	s.disasters = scenarios.Disasters()
	var mu sync.Mutex
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		requests += r.URL.Path
		http.NotFound(w, r)
	}))
	defer server.Close()
	for _, name := range []string{"ETCD", "KUBERNETES", "CRICTL"} {
		t.Setenv("FIREDRILL_"+name+"_MIRROR", server.URL)
	}
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	code = s.execute(t.Context(), strings.Fields(line)...)
	mu.Lock()
	defer mu.Unlock()
	return requests, s.stderr.String(), code
}

// enterExampleWith changes to the example of init, whose nodes run this version.
func enterExampleWith(t *testing.T, version string) {
	enterExample(t)
	if err := os.WriteFile("cluster/cluster.yaml", []byte("etcd-version: "+version+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestCommandsDownloadTheirVersionOfEtcd(t *testing.T) {
	enterExampleWith(t, "v3.5.21-0")
	for line, want := range map[string]string{
		"test":                           "/v3.5.21/SHA256SUMS",
		"test --etcd-version 3.4.37":     "/v3.4.37/SHA256SUMS",
		"run held --etcd-version v3.6.0": "/v3.6.0/SHA256SUMS",
		"gameday data-lost --cluster ./cluster --etcd-version nodes":                                               "/v3.5.21/SHA256SUMS",
		"rehearse backup.db --etcd-version 3.6.0":                                                                  "/v3.6.0/SHA256SUMS",
		"policy --interval 1h --sizes 1MiB --cluster ./cluster --runbook runbooks/restore.sh --etcd-version nodes": "/v3.5.21/SHA256SUMS",
	} {
		if got, stderr, code := requestsOf(t, line); got != want || code != exitBroke || !strings.Contains(stderr, "--etcd-mirror") {
			t.Errorf("%s: got a request for %q and exit %d, want %q and the error of the download: %s", line, got, code, want, stderr)
		}
	}
}

func TestTheExampleDownloadsNothing(t *testing.T) {
	enterExample(t)
	if got, stderr, code := requestsOf(t, "test"); got != "" || code != exitHeld {
		t.Errorf("got a request for %q and exit %d, want neither: %s", got, code, stderr)
	}
}

func TestOtherChoicesOfEtcdAndMisuseDownloadNothing(t *testing.T) {
	enterExampleWith(t, "3.5.21")
	const onCluster = "run data-lost --runbook runbooks/restore.sh --cluster "
	for line, want := range map[string]string{
		onCluster + "./cluster":                   "",
		"test --etcd-bin bin":                     "",
		"run held --etcd-version 3.6.0 --dry-run": "",

		"run held --etcd-version=":                           "--etcd-version is empty",
		"run held --etcd-version 3.5":                        `got "3.5"`,
		"run held --etcd-version ../3.5.21":                  `must be "nodes" or a release`,
		"run held --etcd-version 3.4.37":                     "has no etcdutl",
		"run held --etcd-version 3.6.0 --etcd-bin bin":       "--etcd-version cannot be combined with --etcd-bin",
		"run held --etcd-version 3.6.0 --image etcd":         "--etcd-version cannot be combined with --image",
		"run held --etcd-version 3.6.0 --runtime kubernetes": "pods always run the built-in etcd",
		"run held --etcd-version 3.6.0 --etcd-mirror /srv":   "must be an https:// or http:// URL",
		"run held --etcd-mirror /srv":                        "requires --etcd-version",
		"rehearse backup.db --etcd-version nodes":            "this command has none",
		onCluster + "systemd --etcd-version nodes":           "does not specify an etcd version",

		onCluster + "kubeadm --kubernetes --kubernetes-version 1.33.5 --dry-run":             "cannot run Kubernetes 1.33.5 with etcd 3.7",
		onCluster + "kubeadm --kubernetes --kubernetes-version 1.36.0 --etcd-version 3.5.21": "cannot run Kubernetes 1.36.0 with etcd 3.5",
	} {
		if got, stderr, code := requestsOf(t, line); got != "" || (code == exitHeld) != (want == "") || !strings.Contains(stderr, want) {
			t.Errorf("%s: got a request for %q, exit %d and %q, want no request and the error %q", line, got, code, stderr, want)
		}
	}
}

func TestResumedSweepKeepsItsEtcd(t *testing.T) {
	th := newPolicyApp(t)
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("FIREDRILL_ETCD_MIRROR", "http://127.0.0.1:1")
	dir, programs, err := download.Etcd{Version: "3.6.0"}.Cached()
	for _, name := range programs {
		err = errors.Join(err, os.MkdirAll(dir, 0o755), os.WriteFile(dir+"/"+name, nil, 0o755))
	}
	if err != nil {
		t.Fatal(err)
	}
	th.write(t, "small.yaml", small)
	th.report = func(int, *reports.Report) error { return errors.New("boot m1: no") }
	th.policy(t, "small.yaml", "--sizes", "1MiB", "--procedures", "restore-here", "--repeat", "4", "--etcd-version", "3.6.0", "--out", "s")

	var got string
	th.runtime = func(_ context.Context, o runtimes.Options) (harness.Runtime, string, error) {
		got = o.Images().EtcdBin
		return nowhere{}, "", nil
	}
	th.report = func(_ int, r *reports.Report) error {
		r.VersionMismatch = &reports.VersionMismatch{Drill: "3.6.0", Nodes: "3.5.21"}
		return nil
	}
	if code := th.policy(t, "--resume", "s"); code != exitHeld || got != dir || stored(t, "s").VersionMismatch == nil {
		t.Errorf("got exit %d with the etcd of %q, want %q and both versions in the result: %s", code, got, dir, &th.stderr)
	}
}
