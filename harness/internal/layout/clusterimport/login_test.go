//go:build linux

package clusterimport

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// The expected values are those that `ssh -G` prints.
func TestTheTypedLoginIsReadAsSSHReadsIt(t *testing.T) {
	for _, c := range []struct {
		args        []string
		destination string
		want        layout.Login
	}{
		{[]string{"-Jbob@gateway:2200", "-oUserKnownHostsFile=known"}, "a", layout.Login{}},
		{nil, "ann.lee@corp.example@a", layout.Login{User: "ann.lee@corp.example"}},
		{nil, "ssh://ann%40corp@a:2201", layout.Login{User: "ann@corp", Port: 2201}},
		{[]string{"-4p2201", "-l", "bob"}, "ssh://ann@a:22", layout.Login{User: "bob", Port: 2201}},
		{[]string{"-oport=2201", "-p22", "-o", `User "bob"`}, "ann@a", layout.Login{User: "bob", Port: 2201}},
	} {
		var n node
		n.readLogin(c.destination, c.args)
		if n.login != c.want || n.sshHost != "a" {
			t.Errorf("ssh %q %s: got %+v at %s, want %+v at a", c.args, c.destination, n.login, n.sshHost, c.want)
		}
	}
}

func TestImportRecordsOnlyATypedLogin(t *testing.T) {
	const ann = "ann.lee@corp.example"
	for name, c := range map[string]struct {
		args        []string
		destination string
		want        layout.Login
	}{
		"from ssh's configuration": {nil, "a", layout.Login{}},
		"typed":                    {[]string{"-p2201"}, ann + "@a", layout.Login{User: ann, Port: 2201}},
		"not a plain word":         {[]string{"-lann lee"}, "a", layout.Login{}},
	} {
		t.Run(name, func(t *testing.T) {
			fakeNodes(t, podNode+"-- a/says/printenv --\n192.0.2.1 50000 192.0.2.7 2222\n-- a/says/id --\n"+ann)
			_, err := run(t, Options{SSHArgs: c.args}, c.destination)
			must(t, err)
			cluster, err := layout.Load("out", 0, nil)
			must(t, err)

			g := NewWithT(t)
			g.Expect(cluster.Members[0].Login).To(Equal(c.want))
			g.Expect(cluster.SSHUser).To(Equal(ann))
			g.Expect(cluster.SSHPort).To(BeEquivalentTo(2222))
		})
	}
}

func TestAForwardedPortIsNotKeptWithoutItsGateway(t *testing.T) {
	n := &node{hostname: "db-1", port: 22}
	n.readLogin("ssh://ann@localhost:2201", nil)
	NewWithT(t).Expect(n.entry(nil).Login).To(Equal(layout.Login{User: "ann"}))
}
