package extract

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/apiserverconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/encryption"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
)

// controlPlane is a real API server with its controllers.
type controlPlane struct {
	*server
	bin, dir string
}

func startControlPlane(t *testing.T, encryptionConfig string) *controlPlane {
	t.Helper()
	p := &controlPlane{bin: os.Getenv(programs.Variable), dir: t.TempDir()}
	if p.bin == "" {
		t.Skipf("no programs of Kubernetes: make kubernetes builds them, and %s names their directory", programs.Variable)
	}
	p.server = startServer(t, "")
	reserved, err := port.Reserve()
	must(t, err)
	t.Cleanup(func() { must(t, reserved.Release()) })
	files, err := apiserverconfig.Files("token")
	must(t, err)
	files["kubeconfig"] = apiserverconfig.Kubeconfig(reserved.Number, "token")
	for name, content := range files {
		must(t, os.WriteFile(filepath.Join(p.dir, name), content, 0o600))
	}

	p.start(programs.APIServer, append(apiserverconfig.Flags(reserved.Number, p.Endpoints(), false), "--encryption-provider-config="+encryptionConfig)...)
	p.awaitShell("kubectl get --raw /readyz")
	p.start("kube-controller-manager", "--kubeconfig=kubeconfig", "--secure-port=0", "--leader-elect=false", "--kube-api-qps=500", "--kube-api-burst=500",
		"--root-ca-file=certificates/apiserver.crt", "--service-account-private-key-file=serviceaccounts.key")
	return p
}

func (p *controlPlane) start(program string, flags ...string) {
	cmd := exec.CommandContext(p.t.Context(), filepath.Join(p.bin, program), flags...)
	cmd.Dir = p.dir
	must(p.t, cmd.Start())
	p.t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test kills it
}

func (p *controlPlane) tryShell(ctx context.Context, line string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "sh", "-c", line)
	cmd.Env = append(os.Environ(), "PATH="+p.bin+":"+os.Getenv("PATH"), "KUBECONFIG="+filepath.Join(p.dir, "kubeconfig"), "HOME="+p.dir)
	var problems bytes.Buffer
	cmd.Stderr = &problems
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s%s", line, err, out, &problems)
	}
	return out, nil
}

func (p *controlPlane) shell(line string) []byte {
	p.t.Helper()
	out, err := p.tryShell(p.t.Context(), line)
	must(p.t, err)
	return out
}

func (p *controlPlane) awaitShell(line string) {
	p.t.Helper()
	await(p.t, line, func(ctx context.Context) error {
		_, err := p.tryShell(ctx, line)
		return err
	})
}

// content returns the objects without the fields that a new object may have differently.
func (p *controlPlane) content() []map[string]any {
	var list struct{ Items []map[string]any }
	must(p.t, json.Unmarshal(p.shell("kubectl -n shop get -o json namespace/shop crd/orders.example.com deployment/web secret/db order/first "+
		"configmap/odd configmap/dependent service/fixed service/headless rolebinding/reader hpa/web cronjob/report pvc/data"), &list))
	for _, o := range list.Items {
		metadata := o["metadata"].(map[string]any)
		o["metadata"] = []any{metadata["name"], metadata["labels"]}
		delete(o, "status")
	}
	return list.Items
}

func TestDeletedNamespaceReturnsToARealAPIServer(t *testing.T) {
	needs.Declare(t, needs.Kubernetes)
	config, err := filepath.Abs("testdata/encryption.yaml")
	must(t, err)
	p := startControlPlane(t, config)
	p.shell("kubectl create -f testdata/definition.yaml && kubectl wait --for condition=Established -f testdata/definition.yaml")
	p.shell("kubectl create namespace shop && kubectl -n shop create -f testdata/shop.yaml")
	p.shell(`kubectl -n shop patch configmap dependent -p '{"metadata": {"ownerReferences": [{"apiVersion": "v1", "kind": "Secret", "name": "db", "uid": "'` +
		`$(kubectl -n shop get secret db -o jsonpath={.metadata.uid})'"}]}}'`)
	const settled = `kubectl -n shop get configmap/kube-root-ca.crt endpoints/web && test $(kubectl -n shop get pods -o name | wc -l) = 3 &&` +
		`test -n "$(kubectl -n shop get secret robot -o jsonpath={.data.token})"`
	p.awaitShell(settled)
	want := p.content()
	address := p.shell("kubectl -n shop get service web -o jsonpath={.spec.clusterIP}")
	if stored := p.get("/registry/secrets/shop/db")["/registry/secrets/shop/db"]; !bytes.HasPrefix(stored.Value, []byte("k8s:enc:aescbc:")) {
		t.Fatal("the API server has not encrypted the Secret")
	}

	o := Options{Backup: p.save(), Namespace: "shop", Out: filepath.Join(t.TempDir(), "out")}
	p.shell("kubectl delete --timeout 3m namespace/shop crd/orders.example.com")
	p.shell("kubectl create service clusterip later --tcp 80 --clusterip " + string(address))
	o.Against = p.save()
	if _, err := Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), "--encryption-config") {
		t.Errorf("got %v without the keys, want a refusal", err)
	}
	o.Encryption, err = encryption.Read(config)
	must(t, err)
	result := extracted(t, o)
	t.Log(result.Text(), result.Warnings)
	for _, line := range []string{"deleted Secret/db", "deleted Order.example.com/first", "deleted ServiceAccount/default automatic"} {
		if !slices.Contains(listed(result), line) {
			t.Errorf("got %q, want %q among them", listed(result), line)
		}
	}

	for _, command := range result.Commands {
		p.shell(command)
	}
	for _, file := range result.Review {
		p.shell(file.Command)
	}
	p.awaitShell(settled)
	if diff := cmp.Diff(want, p.content()); diff != "" {
		t.Errorf("the objects (-before +after):\n%s", diff)
	}
	if owners := p.shell("kubectl -n shop get configmap dependent -o jsonpath={.metadata.ownerReferences}"); len(owners) > 0 {
		t.Errorf("got the owners %s, want none, because their UIDs are gone", owners)
	}
	p.shell("kubectl get service later")

	o.Against = p.save()
	if again := extracted(t, o); again.Missing > 0 {
		t.Errorf("got %s after the recovery, want nothing to create", again.Text())
	}
}
