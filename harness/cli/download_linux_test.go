package cli

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/download"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// useMirror points both mirrors at a server on loopback, and empties the cache.
func useMirror(t *testing.T, handler http.HandlerFunc) {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	t.Setenv("FIREDRILL_KUBERNETES_MIRROR", server.URL)
	t.Setenv("FIREDRILL_CRICTL_MIRROR", server.URL)
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
}

// serveEmptyFiles answers each request with an empty file, or its checksum.
func serveEmptyFiles(w http.ResponseWriter, r *http.Request) {
	if path.Ext(r.URL.Path) == ".sha256" {
		fmt.Fprintf(w, "%x", sha256.Sum256(nil))
	}
}

func TestCommandsGetTheDownloadedPrograms(t *testing.T) {
	for line, want := range map[string][]string{
		"run etcd-snapshot-restore":     download.ControlPlane,
		"gameday etcd-snapshot-restore": download.ControlPlane,
		"rehearse backup.db":            {programs.APIServer},
	} {
		t.Run(line, func(t *testing.T) {
			s := newTestApp(t)
			useMirror(t, serveEmptyFiles)
			var dir string
			s.scenarios = scenarios.All
			s.run = func(_ context.Context, _ harness.Runtime, _ harness.Scenario, o drill.Options) (reports.Report, error) {
				dir = o.KubernetesBin
				if flags := strings.Join(o.Flags, " "); !strings.Contains(flags, "--kubernetes-version") || strings.Contains(flags, "mirror") {
					t.Errorf("the flags to repeat the drill are %q, want the version and no mirror", flags)
				}
				return reports.Report{}, errors.ErrUnsupported
			}
			s.rehearse = func(_ context.Context, _ harness.Runtime, o rehearse.Options) (reports.Rehearsal, error) {
				dir = o.KubernetesBin
				return reports.Rehearsal{}, errors.ErrUnsupported
			}
			s.execute(t.Context(), strings.Fields(line+" --runtime process --kubernetes --kubernetes-version 1.34.1")...)
			entries, _ := os.ReadDir(dir)
			if !slices.EqualFunc(entries, want, func(e os.DirEntry, name string) bool { return e.Name() == name }) {
				t.Errorf("%q has %v, want %v\n%s", dir, entries, want, &s.stderr)
			}
		})
	}
}

func TestClusterNeedsNodePrograms(t *testing.T) {
	s := newTestApp(t)
	useMirror(t, serveEmptyFiles)
	o := drill.Options{Kubernetes: true, Cluster: "kubeadm", KubernetesBin: t.TempDir()}
	want := regexp.MustCompile(`missing or not executable: .*kubelet, kubeadm`)
	if _, err := s.findKubernetes(t.Context(), o, download.Release{}); !want.MatchString(fmt.Sprint(err)) {
		t.Errorf("with an empty directory: got %v, want an error that names the kubelet", err)
	}
	mirror := os.Getenv("FIREDRILL_KUBERNETES_MIRROR")
	release := download.Release{Version: "1.34.1", Mirror: mirror, CrictlMirror: mirror}
	if _, err := s.findKubernetes(t.Context(), o, release); !strings.Contains(fmt.Sprint(err), "download crictl") {
		t.Errorf("with an empty archive: got %v, want an error that names crictl", err)
	}
}

func TestDryRunsAndMisuseDownloadNothing(t *testing.T) {
	backup := filepath.Join(t.TempDir(), "backup.db")
	if err := os.WriteFile(backup, []byte("backup"), 0o600); err != nil {
		t.Fatal(err)
	}
	const valid = "--kubernetes --kubernetes-version 1.34.1"
	for flags, want := range map[string]string{
		valid + " --dry-run":                               "",
		valid + " --kubernetes-bin bin":                    "cannot be combined with --kubernetes-bin",
		valid + " --kubernetes-mirror=":                    "--kubernetes-mirror is empty",
		valid + " --kubernetes-mirror /srv":                "must be an https:// or http:// URL",
		"--kubernetes --kubernetes-version=":               "--kubernetes-version is empty",
		"--kubernetes --kubernetes-version 1.34 --dry-run": `got "1.34"`,
		"--kubernetes --kubernetes-version ../1.34.1":      "must be a version",
		"--kubernetes-version 1.34.1":                      "requires --kubernetes",
		"--kubernetes-mirror /srv":                         "requires --kubernetes-version",
	} {
		for _, command := range [][]string{{"run", "held"}, {"rehearse", backup}} {
			t.Run(command[0]+" "+flags, func(t *testing.T) {
				s := newTestApp(t)
				useMirror(t, func(_ http.ResponseWriter, r *http.Request) { t.Errorf("got a request for %s, want none", r.URL) })
				code := s.execute(t.Context(), append(command, strings.Fields(flags+" --runtime process")...)...)
				if (code == exitHeld) != (want == "") || !strings.Contains(s.stderr.String(), want) {
					t.Errorf("got exit code %d and %q, want the error %q", code, &s.stderr, want)
				}
			})
		}
	}
}

func TestFailedDownloadReachesRehearsalMetrics(t *testing.T) {
	s := newTestApp(t)
	useMirror(t, http.NotFound)
	file := filepath.Join(t.TempDir(), "firedrill.prom")
	code := s.execute(t.Context(), "rehearse", "backup.db", "--runtime=process", "--kubernetes", "--kubernetes-version=1.34.1", "--prometheus", file)
	if metrics, _ := os.ReadFile(file); code != exitBroke || len(metrics) == 0 {
		t.Errorf("got exit code %d and the metrics %q, want %d and metrics", code, metrics, exitBroke)
	}
}
