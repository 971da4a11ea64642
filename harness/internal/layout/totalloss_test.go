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
