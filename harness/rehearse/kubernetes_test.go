package rehearse

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/encryption"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/harness/rehearse/internal/apiserver"
)

// forbidConnections listens at an address, and fails the test if anybody connects.
func forbidConnections(t *testing.T, network, address string) {
	t.Helper()
	l, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	var connections atomic.Int64
	var accepting sync.WaitGroup
	accepting.Go(func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			connections.Add(1)
			c.Close()
		}
	})
	t.Cleanup(func() {
		l.Close()
		if accepting.Wait(); connections.Load() > 0 {
			t.Errorf("%s got %d connections, want none", address, connections.Load())
		}
	})
}

// populate creates objects whose keys differ from their resources' names, and everything that names a server of the user.
func populate(p *controlPlane, webhookPort int) {
	for i := range 3 {
		p.apply("Secret", fmt.Sprint("v1/namespaces/default/secrets/private-", i), "stringData: {password: private}")
	}
	p.apply("Node", "v1/nodes/private", "")
	p.apply("Endpoints", "v1/namespaces/default/endpoints/private", "")
	p.apply("ReplicationController", "v1/namespaces/default/replicationcontrollers/private", "spec: {template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: b}]}}}")
	p.apply("Ingress", "networking.k8s.io/v1/namespaces/default/ingresses/private", "spec: {defaultBackend: {service: {name: a, port: {number: 80}}}}")
	p.apply("ClusterRole", "rbac.authorization.k8s.io/v1/clusterroles/private,a=b", "")
	p.define("NetworkPolicie", "example.com", noConversion, storedAsV1) // its plural is also that of a built-in resource
	p.apply("NetworkPolicy", "networking.k8s.io/v1/namespaces/default/networkpolicies/private", "spec: {podSelector: {}}")

	client := fmt.Sprintf(`clientConfig: {url: "https://127.0.0.1:%d"}`, webhookPort)
	conversion := "strategy: Webhook, webhook: {conversionReviewVersions: [v1], " + client + "}"
	p.define("Widget", "example.com", noConversion, storedAsV1)
	p.apply("Widget", "example.com/v1/widgets/private", "")
	p.define("Widget", "example.com", conversion, storedAsV1, "name: v2, served: true, storage: false")
	p.apply("Service", "v1/namespaces/default/services/private", fmt.Sprintf("spec: {type: ExternalName, externalName: 127.0.0.1, ports: [{port: %d}]}", webhookPort))
	p.apply("APIService", "apiregistration.k8s.io/v1/apiservices/v1.metrics.example.com", fmt.Sprintf(
		"spec: {group: metrics.example.com, version: v1, groupPriorityMinimum: 1, versionPriority: 1, insecureSkipTLSVerify: true, service: {namespace: default, name: private, port: %d}}", webhookPort))
	for _, kind := range []string{"ValidatingWebhookConfiguration", "MutatingWebhookConfiguration"} {
		p.apply(kind, "admissionregistration.k8s.io/v1/"+strings.ToLower(kind)+"s/private", `webhooks: [{name: all.example.com, sideEffects: None, admissionReviewVersions: [v1], `+client+
			`, rules: [{operations: ["*"], apiGroups: [""], apiVersions: ["*"], resources: ["*"]}]}]`)
	}
}

// verifyByKubectl returns a program that reads a Secret and writes, and fails if it sees the user's own cluster.
func verifyByKubectl(t *testing.T, bin string) string {
	t.Helper()
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "production"))
	t.Setenv("KUBERNETES_SERVICE_HOST", "127.0.0.1")
	path := filepath.Join(t.TempDir(), "verify.sh")
	script := `#!/bin/sh -e
PATH=` + bin + `:$PATH
test -z "$KUBERNETES_SERVICE_HOST"
kubectl --token=wrong get nodes 2>&1 | grep -qi 'logged in'
kubectl create configmap written
kubectl get secret private-1 -o name >/dev/null 2>&1
`
	if err := os.WriteFile(path, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestRehearsalAsksKubernetesForEveryObject(t *testing.T) {
	right := configOf(t, entryOf("secrets", keyOf("aescbc", "key1", "a")))
	p := startControlPlane(t, right, "--etcd-prefix=/kubernetes.io", "--service-cluster-ip-range=172.30.0.0/16")
	webhooks, err := port.Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = webhooks.Release() })
	populate(p, webhooks.Number)
	p.stopAPIServer()
	forbidConnections(t, "tcp", fmt.Sprint("127.0.0.1:", webhooks.Number))
	verify := verifyByKubectl(t, p.bin)

	t.Run("with the right file", func(t *testing.T) {
		keys, err := p.etcd.Get(t.Context(), "/kubernetes.io/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
		if err != nil {
			t.Fatal(err)
		}
		objects := len(slices.DeleteFunc(keys.Kvs, func(kv *mvccpb.KeyValue) bool {
			return bytes.Contains(kv.Key, []byte("/ranges/")) || bytes.Contains(kv.Key, []byte("/peerserverleases/"))
		}))
		r := rehearsed(t, onProcess(t), Options{Snapshot: p.backup(), Members: 1, Kubernetes: true, EncryptionConfig: right, Verify: verify})
		expect(t, r, held, map[string]harness.Verdict{"objects-readable": held, "verified-by-program": held})
		if detail := verdicts(r)["objects-readable"].Detail; !strings.HasPrefix(detail, fmt.Sprint(objects, " objects of ")) {
			t.Errorf("want %d readable objects, got %q", objects, detail)
		}
	})

	t.Run("with a wrong file, a KMS and authentication", func(t *testing.T) {
		const flowSchema = `{"apiVersion":"flowcontrol.apiserver.k8s.io/v1alpha1","kind":"FlowSchema","metadata":{"name":"private"}}`
		values := map[string]string{
			"/kubernetes.io/secrets/default/private-kms": "k8s:enc:kms:v2:vault:private",
			"/kubernetes.io/configmaps/a/private":        "private garbage",
			"/kubernetes.io/example.com/widgets/old":     `{"apiVersion":"example.com/v2","kind":"Widget","metadata":{"name":"old"}}`,
			"/kubernetes.io/flowschemas/private":         flowSchema,
			"/kubernetes.io/podsecuritypolicy/private":   "k8s\x00private",
			"/kubernetes.io/masterleases/10.0.0.1":       "k8s\x00private",
			"/openshift.io/routes/default/private":       "k8s\x00private",
		}
		for i := range 600 { // more than a page, before the damaged one
			values[fmt.Sprint("/kubernetes.io/configmaps/a/", i)] = fmt.Sprintf(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"namespace":"a","name":"%d"}}`, i)
		}
		for key, value := range values {
			if _, err := p.etcd.Put(t.Context(), key, value); err != nil {
				t.Fatal(err)
			}
		}
		configMaps, err := p.etcd.Get(t.Context(), "/kubernetes.io/configmaps/", clientv3.WithPrefix(), clientv3.WithCountOnly())
		if err := errors.Join(err, withAuth(t.Context(), p.etcd)); err != nil {
			t.Fatal(err)
		}
		socket := filepath.Join(t.TempDir(), "kms")
		forbidConnections(t, "unix", socket)
		wrong := configOf(t, entryOf("secrets", `{kms: {apiVersion: v2, name: vault, endpoint: "unix://`+socket+`"}}`, keyOf("aescbc", "key1", "b")))
		r := rehearsed(t, onProcess(t), Options{
			Snapshot: p.backup("--user=root:secret"), Members: 1, NoKeys: true, As: Login{Name: "root", Password: "secret"},
			Kubernetes: true, EncryptionConfig: wrong, Verify: verify,
		})
		expect(t, r, violated, map[string]harness.Verdict{"objects-readable": violated, "verified-by-program": violated, "restart-keeps-members": held})
		if detail := verdicts(r)["objects-readable"].Detail; !strings.HasSuffix(detail, "; 1 ConfigMap, 3 Secrets cannot be read") {
			t.Fatalf("got %q, want 1 unreadable ConfigMap and 3 unreadable Secrets", detail)
		}
		var got []string
		for _, row := range r.Kubernetes.Resources {
			if row.Reason != "" {
				got = append(got, fmt.Sprintf("%s %d %d", row.Resource, row.Unreadable, row.NotTried))
			}
			if row.Resource == "configmaps" && row.Readable != configMaps.Count-1 {
				t.Errorf("of %d: got %+v, want all but one to be readable", configMaps.Count, row)
			}
		}
		want := []string{"configmaps 1 0", "flowschemas.flowcontrol.apiserver.k8s.io 0 1", "other prefixes 0 1", "podsecuritypolicy 0 1", "secrets 3 1", "widgets.example.com 0 1"}
		var text strings.Builder
		if err := r.Encode(&text); err != nil || !slices.Equal(got, want) || strings.Contains(text.String(), "private") {
			t.Errorf("unreadable and not tried are %q, want %q, and no name or value: %v\n%s", got, want, err, &text)
		}
	})
}

// Each case is a custom resource in a group of its own, which a real API server writes and another one reads.
func TestRehearsalAsksKubernetesAndOurCheckAgrees(t *testing.T) {
	needs.Declare(t, needs.Kubernetes)
	cbc, gcm, box := keyOf("aescbc", "key1", "a"), keyOf("aesgcm", "key1", "b"), keyOf("secretbox", "key1", "c")
	k3s := keyOf("aescbc", "aescbckey-2021-12-10T22:54:38Z", "d")
	cases := []struct {
		name, written    string
		listed, wildcard []string // the reader's providers for the resource, and for its group
		readable         bool
		readableByAll    bool // if *.* has the first aescbc key and identity too
	}{
		{name: "aescbc", written: cbc, listed: []string{cbc}, readable: true},
		{name: "aesgcm", written: gcm, listed: []string{gcm}, readable: true},
		{name: "secretbox", written: box, listed: []string{box}, readable: true},
		{name: "later-provider", written: box, listed: []string{identity, cbc, box}, readable: true},
		{name: "colons", written: k3s, listed: []string{k3s}, readable: true},
		{name: "prefix-of-a-name", written: keyOf("aesgcm", "a:b", "e"), listed: []string{keyOf("aesgcm", "a", "f"), keyOf("aesgcm", "a:b", "e")}, readable: true},
		{name: "same-name-elsewhere", written: keyOf("aescbc", "key1", "g"), listed: []string{keyOf("aescbc", "key1", "g")}, readable: true},
		{name: "same-name-twice", written: gcm, listed: []string{keyOf("aesgcm", "key1", "h"), gcm}, readable: true},
		{name: "key-of-another-resource", written: gcm, listed: []string{keyOf("aesgcm", "key1", "h")}},
		{name: "renamed-key", written: cbc, listed: []string{keyOf("aescbc", "key2", "a")}},
		{name: "other-provider", written: cbc, listed: []string{keyOf("aesgcm", "key1", "a")}},
		{name: "only-identity", written: cbc, listed: []string{identity}},
		{name: "plain-with-identity", written: identity, listed: []string{cbc, identity}, readable: true},
		{name: "plain-without-identity", written: identity, listed: []string{cbc}},
		{name: "plain-and-unlisted", written: identity, readable: true},
		{name: "encrypted-and-unlisted", written: cbc, readableByAll: true},
		{name: "wildcard", written: gcm, wildcard: []string{gcm}, readable: true},
		{name: "plain-under-wildcard", written: identity, wildcard: []string{gcm}},
		{name: "resource-before-wildcard", written: gcm, listed: []string{box}, wildcard: []string{gcm}},
	}
	var writer, reader []string
	for _, c := range cases {
		group := c.name + ".example.com"
		writer = append(writer, entryOf("widgets."+group, c.written))
		if c.listed != nil {
			reader = append(reader, entryOf("widgets."+group, c.listed...))
		}
		if c.wildcard != nil {
			reader = append(reader, entryOf("*."+group, c.wildcard...))
		}
	}
	p := startControlPlane(t, configOf(t, writer...))
	for _, c := range cases {
		p.define("Widget", c.name+".example.com", noConversion, storedAsV1)
	}
	for _, c := range cases {
		p.apply("Widget", c.name+".example.com/v1/widgets/one", "")
	}
	p.stopAPIServer()

	for all, file := range map[bool]string{false: configOf(t, reader...), true: configOf(t, append(reader, entryOf("*.*", identity, cbc))...)} {
		config, err := encryption.Read(file)
		if err != nil {
			t.Fatal(err)
		}
		server, err := apiserver.New(t.Context(), filepath.Join(p.bin, "kube-apiserver"), config.JSON)
		if err != nil {
			t.Fatal(err)
		}
		stored, err := p.etcd.Get(t.Context(), "/registry/", clientv3.WithPrefix())
		if err != nil {
			t.Fatal(err)
		}
		var theirs map[string]*apiserver.Resource
		etcd := observe.Target{Endpoint: p.etcd.Endpoints()[0]}
		if err := server.Serve(t.Context(), etcd, nil, stored.Header.Revision, func(r map[string]*apiserver.Resource) { theirs = r }); err != nil {
			t.Fatal(err)
		}
		for _, c := range cases {
			directory, ours := c.name+".example.com/widgets", encryption.Check{Config: config}
			for _, kv := range stored.Kvs {
				if string(kv.Key) == "/registry/"+directory+"/one" {
					ours.Open(kv.Key, kv.Value)
				}
			}
			want, outcome := c.readable || all && c.readableByAll, apiserver.Unreadable
			if want {
				outcome = apiserver.Readable
			}
			weRead := !slices.ContainsFunc(ours.Uses(), func(u encryption.Use) bool { return u.Readable < u.Values })
			if theirs[directory].Outcomes[outcome] != 1 || weRead != want {
				t.Errorf("%s, with *.* %v: readable should be %v; the API server: %v; our check: %+v", c.name, all, want, theirs[directory].Outcomes, ours.Uses())
			}
		}
	}
}

func TestObjectsThatWereNotTriedAreNoPass(t *testing.T) {
	for _, c := range []struct {
		outcomes map[apiserver.Outcome]int64
		verdict  harness.Verdict
		detail   string
	}{
		{nil, violated, "the backup contains no Kubernetes objects"},
		{map[apiserver.Outcome]int64{apiserver.Readable: 4812}, held, "4,812 objects of 1 kind can be read"},
		{map[apiserver.Outcome]int64{apiserver.Readable: 1, apiserver.NeedsKMS: 2}, harness.Inconclusive, "1 object of 1 kind can be read; 2 not tested"},
		{map[apiserver.Outcome]int64{apiserver.Unreadable: 3, apiserver.NeedsKMS: 2}, violated, "0 objects of 0 kinds can be read; 2 not tested; 3 Secrets cannot be read"},
	} {
		resources := map[string]*apiserver.Resource{}
		if c.outcomes != nil {
			resources["secrets"] = &apiserver.Resource{Name: "secrets", Kind: "Secret", Outcomes: c.outcomes}
		}
		if _, got := judgeObjects(resources); got.Verdict != c.verdict || got.Detail != c.detail {
			t.Errorf("got %s: %s, want %s: %s", got.Verdict, got.Detail, c.verdict, c.detail)
		}
	}
}

// A script cannot run in the sandbox, which has no shell. The snapshot does not exist, and is never looked for.
func TestKubernetesIsRefusedBeforeTheFetch(t *testing.T) {
	bin := t.TempDir()
	if err := os.WriteFile(filepath.Join(bin, "kube-apiserver"), []byte("#!/bin/sh\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	_, err := Run(t.Context(), onProcess(t), Options{Snapshot: filepath.Join(bin, "missing.db"), Kubernetes: true, KubernetesBin: bin})
	if err == nil || !strings.HasPrefix(err.Error(), "--kubernetes: ") || !strings.Contains(err.Error(), "hint: ") {
		t.Errorf("got %v, want a refusal with a hint", err)
	}
}
