package cli

import (
	"bytes"
	"context"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/s3server"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/onenode"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// The manifests do on a real Kubernetes what they say, once their values are set, and are removed without a trace.
// FIREDRILL_JOB has other arguments for `firedrill manifest run`, such as "--pods 50 -- --all --repeat 2". FIREDRILL_SEARCH adds a
// job of `firedrill manifest chaos` with its arguments, such as "--pods 2 -- --for 1s --runtime kubernetes".
func TestManifestsOnKubernetes(t *testing.T) {
	needs.Declare(t, needs.Kubernetes, needs.Slow)
	node := onenode.Open(t)
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Minute)
	defer cancel()
	own, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if err := node.LoadProgram(ctx, "firedrill:test", own); err != nil {
		t.Fatal(err)
	}
	values := bucketForPods(t, node.Host)
	drills := os.Getenv("FIREDRILL_JOB")
	if drills == "" {
		drills = "--pods 2 kubeadm-force-new-cluster -- --repeat 2 --within 5m"
	}

	onKubernetes(ctx, t, node, values, "firedrill-rehearse", "rehearse", "--image=firedrill:test", "--", "--max-age=1h")
	record, said, code := command(ctx, "report", "record", "s3://results/rehearse")
	if code != exitHeld || !strings.Contains(record, "s3://backups/etcd/") {
		t.Errorf("the report of the rehearsal: exit %d: %s", code, said)
	}

	onKubernetes(ctx, t, node, values, "firedrill-run", append([]string{"run", "--image=firedrill:test"}, strings.Fields(drills)...)...)
	table, said, code := command(ctx, "report", "merge", "s3://results/run")
	t.Log(table)
	if code != exitHeld || !strings.Contains(table, " passed\n") {
		t.Errorf("the reports of all pods: exit %d\n%s", code, said)
	}

	// Hosts that are pods take the service account, and no more rights than it has.
	account, _, _ := command(ctx, "manifest", "service-account")
	file := filepath.Join(t.TempDir(), "account.yaml")
	if err := os.WriteFile(file, []byte(account), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := node.Kubectl(ctx, "apply", "--filename="+file); err != nil {
		t.Fatal(err)
	}
	onKubernetes(ctx, t, node, values, "firedrill-run", "run", "--image=firedrill:test", "kubeadm-force-new-cluster", "--", "--runtime=kubernetes", "--image=firedrill:test", "--within=5m")
	found, said, code := command(ctx, "report", "merge", "s3://results/run", "-o=json")
	if code != exitHeld || strings.Count(found, `"runtime":"kubernetes"`) != 1 {
		t.Errorf("a drill on pods: exit %d\n%s%s", code, found, said)
	}
	if search := os.Getenv("FIREDRILL_SEARCH"); search != "" {
		onKubernetes(ctx, t, node, values, "firedrill-chaos", append([]string{"chaos", "--image=firedrill:test"}, strings.Fields(search)...)...)
		result, said, code := command(ctx, "report", "merge", "s3://results/chaos")
		if t.Log(result); code != exitHeld {
			t.Errorf("the search: exit %d\n%s", code, said)
		}
	}
}

// command runs the command line in this process.
func command(ctx context.Context, args ...string) (stdout, stderr string, code int) {
	var out, said bytes.Buffer
	a := app{console: console.Console{Out: &out, Err: &said}, scenarios: scenarios.All, rejudge: drill.Rejudge}
	code = a.execute(ctx, args)
	return out.String(), said.String(), code
}

// onKubernetes applies what `firedrill manifest` prints, starts its job at once, waits for its end, and deletes it.
func onKubernetes(ctx context.Context, t *testing.T, node *onenode.Cluster, values *strings.Replacer, name string, args ...string) {
	t.Helper()
	text, said, code := command(ctx, append([]string{"manifest"}, args...)...)
	if code != exitHeld {
		t.Fatalf("firedrill manifest: exit %d: %s", code, said)
	}
	manifest := filepath.Join(t.TempDir(), "manifest.yaml")
	if err := os.WriteFile(manifest, []byte(values.Replace(text)), 0o600); err != nil {
		t.Fatal(err)
	}
	job := strings.TrimPrefix(name, "firedrill-")
	for _, args := range [][]string{
		{"apply", "--filename=" + manifest},
		{"create", "job", "--from=cronjob/" + name, job},
		{"wait", "--for=jsonpath={.status.conditions}", "--timeout=45m", "job/" + job},
		{"wait", "--for=condition=Complete", "--timeout=10s", "job/" + job},
	} {
		if _, err := node.Kubectl(ctx, args...); err != nil {
			described, _ := node.Kubectl(ctx, "describe", "pods")
			logs, _ := node.Kubectl(ctx, "logs", "--selector=job-name="+job, "--tail=40")
			t.Errorf("%v\n%s\n%s", err, described, logs)
			break
		}
	}
	for _, args := range [][]string{
		{"delete", "--filename=" + manifest},
		{"wait", "--for=delete", "--timeout=2m", "jobs,pods", "--all"},
	} {
		if _, err := node.Kubectl(ctx, args...); err != nil {
			t.Error(err)
		}
	}
}

// bucketForPods starts an S3 server for pods and this process, with a backup. It returns what sets the values of a
// manifest.
func bucketForPods(t *testing.T, host string) *strings.Replacer {
	t.Helper()
	server, err := s3server.New(t.TempDir(), "backups", "results")
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", host+":0")
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(listener) }()
	t.Cleanup(func() {
		if err := server.Close(); err != nil {
			t.Error(err)
		}
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	key := server.Credentials()
	endpoint := "http://" + listener.Addr().String()
	t.Setenv("AWS_ENDPOINT_URL_S3", endpoint)
	t.Setenv("AWS_ACCESS_KEY_ID", key.AccessKey)
	t.Setenv("AWS_SECRET_ACCESS_KEY", key.SecretKey)

	file := filepath.Join(t.TempDir(), "backup.db")
	if _, err := dataset.Write(t.Context(), file, dataset.Spec{Keys: 100, ValueSize: 100, Seed: 1}); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	backups, err := store.Open(t.Context(), "s3://backups/etcd", store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer backups.Close()
	if _, err := backups.Put(t.Context(), "backup.db", int64(len(content)), bytes.NewReader(content)); err != nil {
		t.Fatal(err)
	}
	return strings.NewReplacer(
		"BACKUPS: s3://BUCKET/PATH/", "BACKUPS: s3://backups/etcd/",
		"RESULTS: s3://BUCKET/PATH", "RESULTS: s3://results",
		`AWS_ACCESS_KEY_ID: ""`, "AWS_ACCESS_KEY_ID: "+key.AccessKey,
		`AWS_SECRET_ACCESS_KEY: ""`, "AWS_SECRET_ACCESS_KEY: "+key.SecretKey,
		"# AWS_ENDPOINT_URL_S3: https://HOST", "AWS_ENDPOINT_URL_S3: "+endpoint,
	)
}
