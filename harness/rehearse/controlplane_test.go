package rehearse

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/fixtures/localetcd"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/client"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/apiserverconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// controlPlane is an etcd and a real kube-apiserver without a sandbox, of which tests take backups.
type controlPlane struct {
	t             *testing.T
	bin, url      string
	etcd          *clientv3.Client
	stopAPIServer func()
}

// startControlPlane skips the test unless Kubernetes' programs are there.
func startControlPlane(t *testing.T, encryptionConfig string, flags ...string) *controlPlane {
	t.Helper()
	needs.Declare(t, needs.Kubernetes)
	p := &controlPlane{t: t, bin: os.Getenv(programs.Variable)}
	if p.bin == "" {
		t.Skipf("no programs of Kubernetes: make kubernetes builds them, and %s names their directory", programs.Variable)
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	cluster := localetcd.New(dir, 1)
	must(cluster.Start())
	t.Cleanup(func() { must(cluster.Stop()) })
	var err error
	p.etcd, err = client.New(cluster.Endpoints(), nil)
	must(err)
	t.Cleanup(func() { p.etcd.Close() })
	reserved, err := port.Reserve()
	must(err)
	t.Cleanup(func() { must(reserved.Release()) })
	files, err := apiserverconfig.Files("token")
	must(err)
	for name, content := range files {
		must(os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	flags = append(flags, "--encryption-provider-config="+encryptionConfig)
	server := exec.Command(filepath.Join(p.bin, programs.APIServer), append(apiserverconfig.Flags(reserved.Number, cluster.Endpoints(), false), flags...)...)
	server.Dir, p.url = dir, fmt.Sprint("https://127.0.0.1:", reserved.Number)
	must(server.Start())
	p.stopAPIServer = sync.OnceFunc(func() {
		must(server.Process.Kill())
		_ = server.Wait() // it was killed
	})
	t.Cleanup(p.stopAPIServer)
	p.send(http.MethodGet, "/readyz", "")
	return p
}

// send repeats a request with a body in YAML until it succeeds.
func (p *controlPlane) send(method, path, body string) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), 2*time.Minute)
	defer cancel()
	c := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}}
	if err := wait.Until(ctx, wait.Often, method+" "+path+" succeeds", func(ctx context.Context) (bool, string) {
		request, _ := http.NewRequestWithContext(ctx, method, p.url+path, strings.NewReader(body))
		request.Header = http.Header{"Authorization": {"Bearer token"}, "Content-Type": {"application/apply-patch+yaml"}}
		resp, err := c.Do(request)
		if err != nil {
			return false, err.Error()
		}
		defer resp.Body.Close()
		answer, _ := io.ReadAll(resp.Body)
		return resp.StatusCode < http.StatusMultipleChoices, string(answer)
	}); err != nil {
		p.t.Fatal(err)
	}
}

// apply creates or changes the object at a path, as in "apps/v1/namespaces/default/deployments/web".
func (p *controlPlane) apply(kind, path, fields string) {
	p.t.Helper()
	parts := strings.Split(path, "/")
	root, version := "/apis/", parts[0]+"/"+parts[1]
	if parts[0] == "v1" {
		root, version = "/api/", "v1"
	}
	p.send(http.MethodPatch, root+path+"?fieldManager=test", fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %q}, %s}", version, kind, parts[len(parts)-1], fields))
}

// define creates a custom resource without namespaces. Each version is given as "name: v1, served: true, storage: true".
func (p *controlPlane) define(kind, group, conversion string, versions ...string) {
	p.t.Helper()
	const schema = ", schema: {openAPIV3Schema: {type: object}}}"
	plural := strings.ToLower(kind) + "s"
	p.apply("CustomResourceDefinition", "apiextensions.k8s.io/v1/customresourcedefinitions/"+plural+"."+group,
		fmt.Sprintf("spec: {group: %s, scope: Cluster, names: {kind: %s, plural: %s}, conversion: {%s}, versions: [{%s]}",
			group, kind, plural, conversion, strings.Join(versions, schema+", {")+schema))
}

const (
	noConversion = "strategy: None"
	storedAsV1   = "name: v1, served: true, storage: true"
)

// backup saves a snapshot as etcdctl does.
func (p *controlPlane) backup(login ...string) string {
	p.t.Helper()
	path := filepath.Join(p.t.TempDir(), "backup.db")
	save, err := localetcd.Tool("etcdctl", append(login, "--endpoints="+p.etcd.Endpoints()[0], "snapshot", "save", path)...)
	if err != nil {
		p.t.Fatal(err)
	}
	if out, err := save.CombinedOutput(); err != nil {
		p.t.Fatalf("save a snapshot: %v\n%s", err, out)
	}
	return path
}

// keyOf returns a provider with one key, whose secret is a letter repeated.
func keyOf(provider, name, letter string) string {
	return fmt.Sprintf("{%s: {keys: [{name: %q, secret: %s}]}}", provider, name, base64.StdEncoding.EncodeToString([]byte(strings.Repeat(letter, 32))))
}

const identity = "{identity: {}}"

// entryOf returns an entry of an encryption configuration.
func entryOf(resource string, providers ...string) string {
	return fmt.Sprintf("{resources: [%q], providers: [%s]}", resource, strings.Join(providers, ", "))
}

// configOf writes an encryption configuration.
func configOf(t *testing.T, entries ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "encryption.yaml")
	text := "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources: [" + strings.Join(entries, ", ") + "]\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
