package lifecycle

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

func TestOnlySettingsThatMatterAfterARestartAreDrift(t *testing.T) {
	read := func(flags string) *etcdconfig.Config {
		c, err := etcdconfig.Read(etcdconfig.Process{Args: strings.Fields("etcd --data-dir=/var/lib/etcd " + flags)})
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	for _, c := range []struct{ was, now, want string }{
		{"--initial-cluster-state=new", "--initial-cluster-state=existing --initial-cluster=a=http://a:2380", ""},
		{"--force-new-cluster", "", ""},
		{"", "--log-level=debug --data-dir=/var/lib/etcd/", ""},
		{"--listen-client-urls=http://a:1,http://b:1", "--listen-client-urls=http://b:1,http://a:1", ""},
		{"", "--force-new-cluster", "force-new-cluster"},
		{"--data-dir=/var/lib/restored", "", `data-dir "/var/lib/etcd", but it runs with "/var/lib/restored"`},
		{"", "--wal-dir=/wal", "wal-dir"},
		{"--peer-cert-file=/a", "--peer-cert-file=/b", "peer-cert-file"},
	} {
		if got := Drift(read(c.was), read(c.now)); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("from %q to %q: %q, want %q", c.was, c.now, got, c.want)
		}
	}
}
