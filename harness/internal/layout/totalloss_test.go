package layout

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAHostWithAnAPIServerLosesTheFilesThatItReads(t *testing.T) {
	m := Member{Unit: "etcd.service"}
	for name, text := range map[string]string{
		"/etc/systemd/system/api.service": "[Service]\nEnvironmentFile=/etc/default/api\nExecStart=/usr/bin/kube-apiserver $FLAGS\n",
		"/etc/default/api":                "FLAGS=--service-account-signing-key-file=/srv/signing.txt\n",
		"/srv/signing.txt":                "made-up",
		"/etc/kubernetes/audit.log":       "a request",
		"/etc/motd":                       "hello",
	} {
		m.Files = append(m.Files, File{Path: name, From: "all" + name, Content: []byte(text)})
	}
	if got, want := strings.Join(KubernetesFiles(m), " "), "/etc/default/api /srv/signing.txt"; got != want || !HasAPIServer(m) {
		t.Errorf("got the files %s, want an API server with %s", got, want)
	}
	if got := strings.Join(IrreplaceableFiles(m), " "); got != "/srv/signing.txt" {
		t.Errorf("got the irreplaceable files %s, want the signing key", got)
	}
}

func TestAMentionOfTheAPIServerDoesNotStartIt(t *testing.T) {
	const unit, pod = "/etc/systemd/system/a.service", "/etc/kubernetes/manifests/a.yaml"
	for _, c := range []struct {
		path, text string
		want       bool
	}{
		{unit, "ExecStart=kube-apiserver", true},
		{unit, "ExecStart=/usr/bin/kube-apiserver\\\n --v=2", true},
		{unit, "ExecStart=/usr/sbin/haproxy -f /etc/haproxy/kube-apiserver.cfg", false},
		{unit, "ExecStart=/opt/wait-for-kube-apiserver 60", false},
		{"/etc/systemd/system/a@.service", "ExecStart=/usr/bin/kube-apiserver", false},
		{pod, "    - kube-apiserver\r\n", true},
		{pod, `{"command":["kube-apiserver"]}`, true},
		{pod, "args: [-f, /etc/kube-apiserver.cfg]", false},
	} {
		if got := HasAPIServer(Member{Files: []File{{Path: c.path, Content: []byte(c.text)}}}); got != c.want {
			t.Errorf("%s with %q: got an API server: %t", c.path, c.text, got)
		}
	}
}

func TestTotalLossDestroysSecretsButNoSoftware(t *testing.T) {
	c := lose(t, "systemd", 1, harness.ReplacementEmpty, "m1")
	c.Job = &BackupJob{Decrypt: "/opt/decrypt /etc/key"}
	m := c.Members[0]
	for name, text := range map[string]string{
		"/opt/decrypt":                 "#!/bin/sh\ngpg -d --passphrase-file /etc/passphrase\n",
		"/etc/passphrase":              "made-up",
		"/etc/key":                     "made-up",
		"/etc/motd":                    "hello",
		"/etc/kubernetes/backup.sh":    "#!/bin/sh\n",
		"/etc/kubernetes/kubeadm.yaml": "kind: ClusterConfiguration",
		"/srv/secrets.yaml":            "kind: EncryptionConfiguration",
	} {
		m.Files = append(m.Files, File{Path: name, From: "all" + name, Content: []byte(text)})
	}

	for isTotal, want := range map[bool]string{
		false: "/etc/default/etcd",
		true:  "/etc/default/etcd /etc/key /etc/kubernetes/kubeadm.yaml /etc/passphrase /srv/secrets.yaml",
	} {
		c.TotalLoss = isTotal
		if got := strings.Join(c.LostFiles(m), " "); got != want {
			t.Errorf("got the lost files %s, want %s", got, want)
		}
	}
}
