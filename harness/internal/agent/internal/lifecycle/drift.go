package lifecycle

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// lasting lists the settings that must stay the same for a member with existing data to restart unchanged. Such a member
// ignores the initial-* settings, and reads its name and peer URLs from its data.
var lasting = []string{
	"listen-peer-urls", "listen-client-urls", "advertise-client-urls",
	"cert-file", "key-file", "trusted-ca-file", "peer-cert-file", "peer-key-file", "peer-trusted-ca-file",
}

// Drift describes how the settings for the next start (now) differ from those of the running etcd (was). It returns "" if there
// is no significant difference.
func Drift(was, now *etcdconfig.Config) string {
	differs := func(name, was, now string) string {
		return fmt.Sprintf("with %s %q, but it runs with %q", name, now, was)
	}
	switch {
	case now.Path("data-dir") != was.Path("data-dir"):
		return differs("data-dir", was.Path("data-dir"), now.Path("data-dir"))
	case now.WALDir() != was.WALDir():
		return differs("wal-dir", was.WALDir(), now.WALDir())
	case now.Bool("force-new-cluster") && !was.Bool("force-new-cluster"):
		return "with force-new-cluster, but it runs without that setting"
	}
	for _, name := range lasting {
		if !slices.Equal(slices.Sorted(slices.Values(was.List(name))), slices.Sorted(slices.Values(now.List(name)))) {
			return differs(name, was.Get(name), now.Get(name))
		}
	}
	return ""
}
