package extract

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/fixtures/localetcd"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

func TestMain(m *testing.M) {
	localetcd.Main()
	os.Exit(m.Run())
}

var defaultLimits = Limits{DefaultOperations, DefaultRequestBytes}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// server is a real etcd.
type server struct {
	*clientv3.Client
	t       testing.TB
	cluster *localetcd.Cluster
}

// startServer restores a snapshot first, unless it is "".
func startServer(t testing.TB, snapshot string, flags ...string) *server {
	t.Helper()
	cluster := localetcd.New(t.TempDir(), 1, append(flags, "--heartbeat-interval=10", "--election-timeout=100")...)
	if m := cluster.Members[0]; snapshot != "" {
		runTool(t, "etcdutl", "snapshot", "restore", snapshot, "--data-dir", m.Dir, "--name", m.Name,
			"--initial-cluster", cluster.InitialCluster(), "--initial-advertise-peer-urls", m.PeerURL())
	}
	must(t, cluster.Start())
	t.Cleanup(func() { must(t, cluster.Stop()) })
	c, err := client.New(cluster.Endpoints(), nil)
	must(t, err)
	t.Cleanup(func() { c.Close() })
	await(t, "etcd serves", func(ctx context.Context) error {
		_, err := c.Get(ctx, "any")
		return err
	})
	return &server{c, t, cluster}
}

func await(t testing.TB, what string, try func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	must(t, wait.Until(ctx, wait.Often, what, func(ctx context.Context) (bool, string) {
		err := try(ctx)
		return err == nil, fmt.Sprint(err)
	}))
}

func runTool(t testing.TB, name string, args ...string) []byte {
	t.Helper()
	cmd, err := localetcd.Tool(name, args...)
	must(t, err)
	var problems strings.Builder
	cmd.Stderr = &problems
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", name, args, err, &problems)
	}
	return out
}

func (s *server) endpointFlag() string { return "--endpoints=" + s.Endpoints()[0] }

func (s *server) put(key, value string, options ...clientv3.OpOption) {
	s.t.Helper()
	_, err := s.Put(s.t.Context(), key, value, options...)
	must(s.t, err)
}

func (s *server) deletePrefix(prefix string) {
	s.t.Helper()
	_, err := s.Delete(s.t.Context(), prefix, clientv3.WithPrefix())
	must(s.t, err)
}

func (s *server) revision() int64 {
	s.t.Helper()
	answer, err := s.Get(s.t.Context(), "any")
	must(s.t, err)
	return answer.Header.Revision
}

func (s *server) compact() {
	s.t.Helper()
	_, err := s.Compact(s.t.Context(), s.revision(), clientv3.WithCompactPhysical())
	must(s.t, err)
}

func (s *server) save() string {
	s.t.Helper()
	path := filepath.Join(s.t.TempDir(), "snapshot.db")
	runTool(s.t, "etcdctl", s.endpointFlag(), "snapshot", "save", path)
	return path
}

// record is a key as `etcdctl get` prints it.
type record struct {
	Key, Value  []byte
	Lease       int64
	ModRevision int64 `json:"mod_revision"`
}

func (s *server) get(prefix string) map[string]record {
	s.t.Helper()
	var answer struct{ Kvs []record }
	must(s.t, json.Unmarshal(runTool(s.t, "etcdctl", s.endpointFlag(), "--command-timeout=5m", "get", "--prefix", "--write-out=json", "--", prefix), &answer))
	records := map[string]record{}
	for _, r := range answer.Kvs {
		records[string(r.Key)] = r
	}
	return records
}

// etcdctl returns the path of the real etcdctl.
func (s *server) etcdctl() string {
	s.t.Helper()
	self, err := os.Executable()
	must(s.t, err)
	path := filepath.Join(s.t.TempDir(), "etcdctl")
	must(s.t, os.Symlink(self, path))
	return path
}

// apply runs the script of an output directory.
func (s *server) apply(dir string, flags ...string) (string, error) {
	s.t.Helper()
	out, err := exec.CommandContext(s.t.Context(), "sh", append([]string{filepath.Join(dir, applyFile), s.etcdctl(), s.endpointFlag()}, flags...)...).CombinedOutput()
	return string(out), err
}

var progress = regexp.MustCompile(`(?m)^apply.sh: \d+ of \d+ keys \(\d+%\)\n`)

func (s *server) wantApplied(dir string, created, existing int) {
	s.t.Helper()
	want := fmt.Sprintf("Created %d of %d keys. %d existed already.\n", created, created+existing, existing)
	if got, err := s.apply(dir); err != nil || progress.ReplaceAllString(got, "") != want {
		s.t.Fatalf("apply.sh: got %v and %q, want %q", err, got, want)
	}
}

func wantText(t testing.TB, got string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(got, want) {
			t.Errorf("got:\n%s\nwant %q in it", got, want)
		}
	}
}

// wantRefusal runs an extraction that must fail, and write nothing.
func wantRefusal(t testing.TB, o Options, wanted ...string) {
	t.Helper()
	dir := t.TempDir()
	o.Out = filepath.Join(dir, "out")
	o.Limits = defaultLimits
	_, err := Run(t.Context(), o)
	if left, _ := os.ReadDir(dir); err == nil || len(left) > 0 {
		t.Fatalf("got %v and the files %v, want a refusal and none", err, left)
	}
	wantText(t, err.Error(), wanted...)
}

// extracted runs an extraction into a new directory.
func extracted(t testing.TB, o Options) Result {
	t.Helper()
	o.Out = filepath.Join(t.TempDir(), "out")
	if o.Limits == (Limits{}) {
		o.Limits = defaultLimits
	}
	result, err := Run(t.Context(), o)
	must(t, err)
	return result
}
