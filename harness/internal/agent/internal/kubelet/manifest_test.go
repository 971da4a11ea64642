//go:build linux

package kubelet

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

// Paths in etcd's command are the container's, and its volumes say where they lie on the host.
func TestPathsAreTheContainers(t *testing.T) {
	text := harness.ChangedManifest([]string{"name=m1", "data-dir=/var/lib/etcd", "cert-file=/etc/pki/server.crt"}, "data-dir=/restored")
	moved := strings.Replace(harness.Manifest("m1", []string{"data-dir=/var/lib/etcd"}), "      path: /var/lib/etcd", "      path: /srv/restored", 1)
	for manifest, want := range map[string]string{
		text:  "etcd --name=m1 --data-dir=/run/etcd-container/restored --cert-file=/etc/pki/server.crt",
		moved: "etcd --data-dir=/srv/restored",
	} {
		p, err := staticpod.Parse([]byte(manifest))
		if err != nil {
			t.Fatal(err)
		}
		if args := p.Translated(p.Argv); strings.Join(args, " ") != want {
			t.Errorf("%q, want %q", args, want)
		}
	}
	if d := declaredBy([]manifestFile{{name: "etcd.yaml", text: []byte(text)}}); !d.noDataVolume || !d.volatileData ||
		!strings.Contains(d.problem, "no volume for the data directory /restored") {
		t.Errorf("the problem is %q", d.problem)
	}
	if d := declaredBy([]manifestFile{{name: "etcd.yaml", text: []byte(moved)}}); d.problem != "" || d.volatileData {
		t.Errorf("the problem is %q", d.problem)
	}
}

func TestManifestsThatAKubeletWouldRunDifferentlyAreFound(t *testing.T) {
	dir := t.TempDir()
	file, link := filepath.Join(dir, "etcd.conf"), filepath.Join(dir, "link")
	if err := errors.Join(os.WriteFile(file, []byte("data-dir: /restored"), 0o600), os.Symlink("/dev/shm", link)); err != nil {
		t.Fatal(err)
	}
	good := harness.Manifest("m1", []string{"data-dir=/var/lib/etcd", "listen-metrics-urls=http://127.0.0.1:2381"})
	const (
		end, last = "2381\n", "2381\n    "
		volume    = "      path: /var/lib/etcd\n      type: DirectoryOrCreate\n"
		named     = "ports: [{name: probe-port, containerPort: 2381}]\n    "
	)
	configured := func(kind string) []string {
		return []string{end, last + "- --config-file=/etcd.conf\n", "    volumeMounts:\n", "    volumeMounts:\n    - {name: conf, mountPath: /etcd.conf}\n",
			"  volumes:\n", "  volumes:\n  - {name: conf, hostPath: {path: " + file + ", type: " + kind + "}}\n"}
	}
	for _, c := range []struct {
		want  string // "": no problem
		edits []string
	}{
		{"", nil},
		{"no volume for the cert-file /pki/server.crt", []string{end, last + "- --cert-file=/pki/server.crt\n"}},
		{"no volume for the configuration file /etc/etcd.conf", []string{end, last + "env: [{name: ETCD_CONFIG_FILE, value: /etc/etcd.conf}]\n"}},
		{"no volume for the data directory /restored", configured("File")},
		{"no volume for the data directory /second", []string{end, last + "args: [--data-dir, /second]\n"}},
		{"mounts the data directory /var/lib/etcd read-only", []string{"mountPath: /var/lib/etcd\n", "mountPath: /var/lib/etcd\n      readOnly: true\n"}},
		{"a reboot empties: /tmp/restored", []string{volume, "      path: /tmp/restored\n"}},
		{"a reboot empties: /dev/shm/restored", []string{volume, "      path: " + link + "/restored\n"}},
		{"", []string{volume, "      path: /tmpfiles/restored\n"}},
		{"hostPath /nowhere of type Directory,", []string{volume, "      path: /nowhere\n      type: Directory\n"}},
		{"of type DirectoryOrCreate", []string{"  volumes:\n", configured("DirectoryOrCreate")[5], "    volumeMounts:\n", configured("")[3]}},
		{"lacks hostNetwork", []string{"  hostNetwork: true\n", ""}},
		{"", []string{"  hostNetwork: true\n", "", end, last + "ports: [{containerPort: 2379, hostPort: 2379}]\n"}},
		{"address; etcd.yaml has restartPolicy: Never", []string{"  hostNetwork: true\n", "  restartPolicy: Never\n"}},
		{"/tmp/old; etcd.yaml has a probe", []string{volume, "      path: /tmp/old\n", end, last + "livenessProbe: {httpGet: {port: 1}}\n"}},
		{"restartPolicy: Never", []string{"spec:\n", "spec:\n  restartPolicy: Never\n"}},
		{"", []string{end, last + named + "livenessProbe: {httpGet: {host: 127.0.0.1, port: probe-port, scheme: HTTP}}\n    startupProbe: {httpGet: {host: localhost, port: 2379}}\n"}},
		{"a probe for http://:2381, where etcd does not listen", []string{end, last + "livenessProbe: {httpGet: {port: 2381}}\n"}},
		{"a probe for https://:2381", []string{end, last + named + "livenessProbe: {httpGet: {port: probe-port, scheme: HTTPS}}\n"}},
		{"a probe for http://:2381", []string{end, "2382\n    startupProbe: {httpGet: {port: 2381}}\n"}},
	} {
		d := declaredBy([]manifestFile{{name: "etcd.yaml", text: []byte(strings.NewReplacer(c.edits...).Replace(good))}})
		if d.pod == nil || !strings.Contains(d.problem, c.want) || c.want == "" && d.problem != "" {
			t.Errorf("with %q the problem is %q, want %q", c.edits, d.problem, c.want)
		}
	}
}

func TestAProbeMustReachEtcd(t *testing.T) {
	const deaf = "does not listen"
	for _, c := range []struct{ probe, listen, more, want string }{
		{"http://127.0.0.1:2381", "http://127.0.0.1:2381", "", ""},
		{"http://127.0.0.1:2381", "http://0.0.0.0:2381", "", ""},
		{"http://localhost:2381", "http://127.0.0.1:2381", "", ""},
		{"http://:2381", "http://192.0.2.1:2381", "", ""},
		{"http://:2381", "http://[::]:2381", "", ""},
		{"http://m1:2381", "http://192.0.2.1:2381", "", ""},
		{"https://:2381", "https://192.0.2.1:2381", "", ""},
		{"http://127.0.0.1:2381", "http://192.0.2.1:2381", "", deaf},
		{"http://localhost:2381", "http://192.0.2.1:2381", "", deaf},
		{"http://192.0.2.2:2381", "http://192.0.2.1:2381", "", deaf},
		{"http://[::1]:2381", "http://127.0.0.1:2381", "", deaf},
		{"http://:2381", "http://127.0.0.1:2381", "", deaf},
		{"http://:2381", "http://192.0.2.1:2381", "trusted-ca-file=/ca", ""},
		{"https://:2381", "https://192.0.2.1:2381", "trusted-ca-file=/ca", "requires a client certificate"},
	} {
		to, _ := url.Parse(c.probe)
		if got := probeFlaw(*to, etcdconfig.Of([]string{"listen-metrics-urls=" + c.listen, c.more})); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestOnlyTheScriptOfEtcdsPodMustBeFollowed(t *testing.T) {
	const manifest = "{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {containers: [{name: c, image: etcd, command: [sh, -c, %q]}]}}"
	for _, c := range []struct {
		file, pod, script string
		unknown           bool
	}{
		{"etcd.yaml", "store", "exec etcd --name=$(hostname)", true},
		{"restored.yaml", "etcd", "exec etcd --name=$(hostname)", true},
		{"etcd.yaml", "etcd", "exec etcd --name='m1", false},
		{"etcd-backup.yaml", "etcd-backup", "echo saving etcd $(date)", false},
	} {
		if d := declaredBy([]manifestFile{{name: c.file, text: fmt.Appendf(nil, manifest, c.pod, c.script)}}); d.unknown != c.unknown {
			t.Errorf("%+v: %+v", c, d)
		}
	}
}

func TestAFlawDoesNotHideAStoppedKubelet(t *testing.T) {
	s := situation{node: &Node{}, unitRuns: func(string) bool { return false }, declared: declared{problem: "an old flaw"}}
	var got harness.EtcdState
	if s.describe(&got); !strings.Contains(got.Problem, "is not running") {
		t.Errorf("the problem is %q", got.Problem)
	}
}
