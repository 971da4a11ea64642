package layout

import (
	"testing"

	. "github.com/onsi/gomega"
)

func TestSettingsThatEtcdAcceptsAreNotRefused(t *testing.T) {
	const (
		byName    = "a=http://a:2380,b=http://b:2380"
		byAddress = "a=http://192.0.2.1:2380,b=http://192.0.2.2:2380"
		byDomain  = "a=http://a.example:2380,b=http://b.example:2380"
		addresses = "-- cluster.yaml --\nhosts: {a: {address: 192.0.2.1}, b: {address: 192.0.2.2}}\n"
	)
	both := func(peers, lines string) string { return member("a", peers, "") + member("b", peers, lines) }
	for name, c := range map[string]struct {
		files   string
		birth   []string // of b
		address string
		unknown string
	}{
		"known addresses in the list":   {files: addresses + both(byAddress, ""), address: "192.0.2.2"},
		"unknown addresses in the list": {files: both(byAddress, ""), birth: []string{"initial-cluster=" + byName}, unknown: "192.0.2.2"},
		"a domain in the list":          {files: both(byDomain, ""), birth: []string{"initial-cluster=" + byName}},
		"an unknown name in the list":   {files: both("a=http://a:2380,b=http://old:2380", ""), birth: []string{"initial-cluster=" + byName}, unknown: "old"},
		"an advertised address":         {files: both(byName, "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://192.0.2.2:2380"), address: "192.0.2.2"},
		"an old port in the list": {
			files: both(byName, "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://b:1"), birth: []string{"initial-cluster=a=http://a:2380,b=http://b:1"},
		},
		"an old address in the list": {
			files: addresses + both("a=http://a:2380,b=http://192.0.2.9:2380", ""), birth: []string{"initial-cluster=" + byName}, address: "192.0.2.2",
		},
		"a URL that the list lacks": {
			files: both(byName, "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://b:2380,http://b:1"), birth: []string{"initial-cluster=" + byName + ",b=http://b:1"},
		},
		"no advertised peer URL": {
			files: both(byName, "ETCD_INITIAL_ADVERTISE_PEER_URLS="), birth: []string{"initial-advertise-peer-urls=http://b:2380"},
		},
		"an advertised socket":         {files: both(byName, "ETCD_ADVERTISE_CLIENT_URLS=unix:///run/etcd.sock,http://b:2379")},
		"auto-tls on another listener": {files: both(byName, "ETCD_AUTO_TLS=true\nETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379,https://0.0.0.0:4001")},
		"a flag that etcd ignores": {
			files: both(byName, "") + "-- b/etc/systemd/system/etcd.service --\n[Service]\nEnvironmentFile=/etc/e\nExecStart=etcd --force --log-level info\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, c.files)
			b := load(t, "c", 0).Members[1]

			g := NewWithT(t)
			g.Expect(b.Name).To(Equal("b"))
			g.Expect(b.Birth).To(Equal(c.birth))
			g.Expect(b.Aliases).To(BeEmpty())
			g.Expect(b.UnknownListedHost).To(Equal(c.unknown))
			if c.address != "" {
				g.Expect(b.Address.String()).To(Equal(c.address))
			}
		})
	}
}

func TestListedPeerURLsMustLeadToTheAdvertisedOnes(t *testing.T) {
	for listed, want := range map[string][]string{"http://192.0.2.1:2380": {"http://192.0.2.1:2380"}, "http://a:1": nil} {
		t.Chdir(t.TempDir())
		write(t, "-- cluster.yaml --\nhosts: {a: {address: 192.0.2.1}}\n"+member("a", "a="+listed, ""))
		NewWithT(t).Expect(load(t, "c", 0).Members[0].ListedPeerURLs()).To(Equal(want))
	}
}
