package staticpod

import (
	"net/url"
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
  hostNetwork: true
  containers:
  - name: sidecar
    image: sidecar
    command: [sleep, forever]
  - name: etcd
    image: registry.k8s.io/etcd:3.6
    command: [/usr/local/bin/etcd, --name=m1]
    args: ["--data-dir=/var/lib/etcd", "$(ETCD_QUOTA) $$(ETCD_QUOTA) $(OTHER)"]
    workingDir: /tmp
    env:
    - {name: ETCD_QUOTA, value: "5"}
    - name: EMPTY
    livenessProbe: {httpGet: {port: 2381}}
    volumeMounts: [{mountPath: /var/lib/etcd, name: etcd-data}]
  volumes: [{name: etcd-data, hostPath: {path: /var/lib/etcd, type: DirectoryOrCreate}}]
`
	got, err := Parse([]byte(kubeadm))
	if err != nil {
		t.Fatal(err)
	}
	want := Pod{
		Name: "etcd", Namespace: "kube-system", Container: "etcd", Images: map[string]string{"sidecar": "sidecar", "etcd": "registry.k8s.io/etcd:3.6"},
		Mounts: []Mount{{Inside: "/var/lib/etcd", OnHost: "/var/lib/etcd", HostPath: "/var/lib/etcd", Type: "DirectoryOrCreate"}}, Probes: []url.URL{{Scheme: "http", Host: ":2381"}},
		Argv: []string{"/usr/local/bin/etcd", "--name=m1", "--data-dir=/var/lib/etcd", "5 $(ETCD_QUOTA) $(OTHER)"},
		Env:  []string{"ETCD_QUOTA=5", "EMPTY="}, Dir: "/tmp", Identity: got.Identity, HasLivenessProbe: true,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if remark, err := Parse([]byte("# a remark\n" + kubeadm)); err != nil || remark.Identity != got.Identity {
		t.Errorf("a remark restarts etcd: %v", err)
	}
	ours, err := Parse([]byte(harness.Manifest("m1", []string{"name=m1", "force-new-cluster"})))
	if err != nil || !cmp.Equal(ours.Argv, []string{"etcd", "--name=m1", "--force-new-cluster"}) || ours.Dir != "/" {
		t.Errorf("the harness's own: %+v, %v", ours, err)
	}
}

func TestBadManifests(t *testing.T) {
	good := harness.Manifest("m1", []string{"name=m1"})
	if _, err := Parse([]byte(good)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ old, typed, want string }{
		{good, "", "kind"},
		{good, "kind: [", "not a valid Pod manifest"},
		{good, "- a\n- b", "not a valid Pod manifest"},
		{"kind: Pod", "kind: Deployment", "Deployment"},
		{"apiVersion: v1", "apiVersion: v2", "v2"},
		{"  name: etcd\n  namespace", "  namespace", "metadata.name"},
		{"  containers:\n  - name", "  otherContainers:\n  - name", "spec.containers"},
		{"    image: registry.k8s.io/etcd\n", "", "an image"},
		{"    - etcd\n", "    - etcdctl\n", "none of its containers"},
		{"    command:\n", "    env: [{name: ETCD_SNAPSHOT_COUNT, value: 5}]\n    command:\n", "number"},
		{"    - name: etcd-data\n", "    - name: data\n", `the volume "data"`},
		{"    command:\n", "    env: [{name: X, valueFrom: {fieldRef: {a: b}}}]\n    command:\n", "valueFrom"},
	} {
		text := strings.Replace(good, c.old, c.typed, 1)
		if _, err := Parse([]byte(text)); text == good || err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q in the place of %q: %v, want %q", c.typed, c.old, err, c.want)
		}
	}
}

func FuzzParseManifest(f *testing.F) {
	f.Add([]byte(harness.Manifest("m1", []string{"name=m1"})))
	f.Add([]byte("apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {containers: [{name: b, image: c, command: [etcd], env: [{name: X}]}]}"))
	f.Add([]byte("a: &a [*a]"))
	f.Add([]byte("kind: Pod\nspec: {containers: [null, {command: [null]}]}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		p, err := Parse(text)
		if err == nil && (len(p.Argv) == 0 || path.Base(p.Argv[0]) != "etcd" || p.Dir == "" || p.Identity == "") {
			t.Errorf("%q is taken for %+v", text, p)
		}
	})
}
