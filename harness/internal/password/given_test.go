package password

import (
	"strings"
	"testing"
)

func TestGivenSecretsAreMasked(t *testing.T) {
	for name, c := range map[string]struct{ value, text, want string }{
		"a plain word":           {"marmalade", "for marmalade, and marmalades", "for ***, and ***s"},
		"a key like a path":      {"/k9Qz/Xv2Lp8Rt4Wm", "key /k9Qz/Xv2Lp8Rt4Wm", "key ***"},
		"with a mask and dollar": {"$ab***cd", "got $ab***cd", "got ***"},
		"one of several lines":   {"first line\r\n  second line\n", "second line", "***"},
		"short":                  {"1", "X=1 X='1' X=10 AX=1 exit 1", "X=*** X='***' X=10 AX=1 exit 1"},
		"not UTF-8":              {"\xff", "X=\xff", "X=***"},
		"an ordinary word":       {"restore", "X=restore etcdutl snapshot restore", "X=*** etcdutl snapshot restore"},
		"a path":                 {"/var/lib/etcd", "X=/var/lib/etcd; rm -r /var/lib/etcd", "X=***; rm -r /var/lib/etcd"},
	} {
		var m Masker
		m.LearnSecret("X", c.value)
		if got := m.Known(c.text); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyValuesThatAreNotJudgedAreKeptOutOfCommands(t *testing.T) {
	for value, wantSecret := range map[string]bool{
		"etcd": false, "m1": false, "etcdutl": false, "/usr/bin/etcdutl": false, "./bin/etcdutl": false, "etcd.service": false,
		"etcd-prod.service": false, "sudo systemctl": false, "kube-apiserver": false, "etcd-1": false, "snapshot restore": false,

		"marmalade": true, "etcd-marmalade": true, "etcd-4711": true, "12-34-56": true, "etcd\nmarmalade": true,
		"Backup-Restore-42": true, "Password-1": true, "password-1": true, "rest-tore-port": true, "etcd-X1": true,
	} {
		var m Masker
		m.LearnSecret("X", value)
		if got := m.Known("run " + value); strings.Contains(got, mask) != wantSecret {
			t.Errorf("%q: got %q, want it masked: %v", value, got, wantSecret)
		}
	}
}

func TestPhrasesInTheInputAreMasked(t *testing.T) {
	for _, line := range []string{"Password-1", "backup-restore-42", "sudo systemctl"} {
		var m Masker
		m.LearnSecret("", line)
		if got, want := m.Known("read "+line), "read "+mask; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
