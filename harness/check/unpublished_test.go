package check

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestANewClientURLMustBePublished(t *testing.T) {
	const ofHost = "http://db-1:2379"
	host := harness.SiteHost{Host: "m1", Member: "kv", ClientURL: "http://etcd:2379"}
	before := harness.MemberView{Host: "m1", Members: []harness.Member{{Name: "kv", ClientURLs: []string{"http://localhost:2379"}}}}
	for _, c := range []struct{ url, network, ports, want string }{
		{host.ClientURL, "app", "none", ""},
		{"http://localhost:2379", "app", "none", ""},
		{ofHost, "app", "0.0.0.0:2379:2379", ""},
		{ofHost, "host", "none", ""},
		{ofHost, "", "", ""},
		{ofHost, "app", "127.0.0.1:2379:2379 0.0.0.0:2380:2380", ofHost},
	} {
		ev := &harness.Evidence{Before: []harness.MemberView{before}}
		ev.Settings.After.Hosts = map[string]harness.HostSettings{"m1": {Supervision: []string{"container:network=" + c.network, "container:ports=" + c.ports}}}
		if got := newUnpublishedURL(ev, host, harness.Member{ClientURLs: []string{c.url}}); got != c.want {
			t.Errorf("%+v: got %q, want %q", c, got, c.want)
		}
	}
}
