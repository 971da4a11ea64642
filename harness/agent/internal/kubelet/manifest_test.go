package kubelet

import (
	"path"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestParseManifest(t *testing.T) {
	const kubeadm = `apiVersion: v1
kind: Pod
metadata: {name: etcd, namespace: kube-system, annotations: {kubeadm.kubernetes.io/etcd.advertise-client-urls: "https://10.0.0.1:2379"}}
spec:
  containers:
  - name: sidecar
    image: sidecar
    command: [sleep, forever]
  - name: etcd
    image: registry.k8s.io/etcd:3.6
    command: [/usr/local/bin/etcd, --name=m1]
    args: ["--data-dir=/var/lib/etcd"]
    workingDir: /tmp
    env:
    - {name: ETCD_QUOTA, value: "5"}
    - name: EMPTY
    livenessProbe: {httpGet: {port: 2381}}
    volumeMounts: [{mountPath: /var/lib/etcd, name: etcd-data}]
  volumes: [{name: etcd-data, hostPath: {path: /var/lib/etcd, type: DirectoryOrCreate}}]
`
	got, err := parseManifest([]byte(kubeadm))
	if err != nil {
		t.Fatal(err)
	}
	want := pod{
		mounts: []mount{{inside: "/var/lib/etcd", onHost: "/var/lib/etcd"}},
		argv:   []string{"/usr/local/bin/etcd", "--name=m1", "--data-dir=/var/lib/etcd"},
		env:    []string{"ETCD_QUOTA=5", "EMPTY="}, dir: "/tmp", identity: got.identity,
	}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(pod{}, mount{})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if remark, err := parseManifest([]byte("# a remark\n" + kubeadm)); err != nil || remark.identity != got.identity {
		t.Errorf("a remark restarts etcd: %v", err)
	}
	ours, err := parseManifest([]byte(harness.Manifest("m1", []string{"name=m1", "force-new-cluster"})))
	if err != nil || !cmp.Equal(ours.argv, []string{"etcd", "--name=m1", "--force-new-cluster"}) || ours.dir != "/" {
		t.Errorf("the harness's own: %+v, %v", ours, err)
	}
}

func TestBadManifests(t *testing.T) {
	good := harness.Manifest("m1", []string{"name=m1"})
	if _, err := parseManifest([]byte(good)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ old, typed, want string }{
		{good, "", "kind"},
		{good, "kind: [", "YAML"},
		{good, "- a\n- b", "YAML"},
		{"kind: Pod", "kind: Deployment", "Deployment"},
		{"apiVersion: v1", "apiVersion: v2", "v2"},
		{"  name: etcd\n  namespace", "  namespace", "metadata.name"},
		{"  containers:\n  - name", "  otherContainers:\n  - name", "spec.containers"},
		{"    image: registry.k8s.io/etcd\n", "", "an image"},
		{"    - etcd\n", "    - sh\n    - -c\n    - etcd\n", "none of its containers"},
		{"    - name: etcd-data\n", "    - name: data\n", `the volume "data"`},
		{"    command:\n", "    env: [{name: X, valueFrom: {fieldRef: {a: b}}}]\n    command:\n", "valueFrom"},
	} {
		text := strings.Replace(good, c.old, c.typed, 1)
		if _, err := parseManifest([]byte(text)); text == good || err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q in the place of %q: %v, want %q", c.typed, c.old, err, c.want)
		}
	}
}

// Paths in etcd's command are the container's, and its volumes say where they lie on the host.
func TestPathsAreTheContainers(t *testing.T) {
	text := harness.ChangedManifest([]string{"name=m1", "data-dir=/var/lib/etcd", "cert-file=/etc/pki/server.crt"}, "data-dir=/restored")
	moved := strings.Replace(harness.Manifest("m1", []string{"data-dir=/var/lib/etcd"}), "      path: /var/lib/etcd", "      path: /srv/restored", 1)
	for manifest, want := range map[string]string{
		text:  "etcd --name=m1 --data-dir=/run/etcd-container/restored --cert-file=/etc/pki/server.crt",
		moved: "etcd --data-dir=/srv/restored",
	} {
		p, err := parseManifest([]byte(manifest))
		if err != nil {
			t.Fatal(err)
		}
		if args, _ := p.command(); strings.Join(args, " ") != want {
			t.Errorf("%q, want %q", args, want)
		}
	}
	if d := declaredBy([]manifestFile{{name: "etcd.yaml", text: []byte(text)}}); !strings.Contains(d.problem, "no volume for the data directory /restored") {
		t.Errorf("the problem is %q", d.problem)
	}
	if d := declaredBy([]manifestFile{{name: "etcd.yaml", text: []byte(moved)}}); d.problem != "" {
		t.Errorf("the problem is %q", d.problem)
	}
}

func FuzzParseManifest(f *testing.F) {
	f.Add([]byte(harness.Manifest("m1", []string{"name=m1"})))
	f.Add([]byte("apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {containers: [{name: b, image: c, command: [etcd], env: [{name: X}]}]}"))
	f.Add([]byte("a: &a [*a]"))
	f.Add([]byte("kind: Pod\nspec: {containers: [null, {command: [null]}]}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		p, err := parseManifest(text)
		if err == nil && (len(p.argv) == 0 || path.Base(p.argv[0]) != "etcd" || p.dir == "" || p.identity == "") {
			t.Errorf("%q is taken for %+v", text, p)
		}
	})
}
