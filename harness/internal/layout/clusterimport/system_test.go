//go:build linux

package clusterimport

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestImportNotesTheSystemOfEachNode(t *testing.T) {
	fakeNodes(t, podNode+`
-- a/etc/passwd --
root:x:0:0::/root:/bin/bash
odd$:x:9:9::/:/bin/false
-- a/says/path --
/home/admin/bin:/usr/local/bin:/usr/bin:~/odd
-- a/says/path-of-root --
/sbin:/bin:/usr/sbin:/usr/bin
-- a/says/cron --
812 /usr/sbin/crond -n
-- a/bin/bash --
-- a/usr/bin/etcdctl --
#!/bin/sh
exec /srv/tools/etcdctl "$@"
-- a/srv/tools/etcdctl --
`+"\x00"+`
-- a/home/admin/bin/etcdutl --
`+"\x00"+`
-- a/opt/etcd/etcd/README --
-- b/etc/passwd --
root:x:0:0::/root:/bin/bash
-- b/says/cron --
640 /usr/sbin/cron -f -P
-- b/says/show-environment --
LANG=C.UTF-8
PATH=/usr/local/bin:/usr/bin:/snap/bin
-- b/says/sudo --
a password is required
-- b/usr/bin/ls --
`)
	must(t, os.Symlink("bash", "a/bin/sh"))
	must(t, os.Chmod("a/srv/tools/etcdctl", 0o755))
	must(t, os.Chmod("a/home/admin/bin/etcdutl", 0o755))
	text, err := run(t, Options{}, "a", "b")
	must(t, err)
	wantFiles(t, "out/a", podFiles+" usr/bin/etcdctl")
	wantIn(t, text, "b: could not determine sudo's PATH")
	wantIn(t, content("out/cluster.yaml"), "\nsystem:\n  users: [root]\n")
	c, err := layout.Load("out", 0, nil)
	must(t, err)
	g := NewWithT(t)
	g.Expect(c.Members[0].System).To(Equal(layout.System{
		Tools: []string{"/home/admin/bin/etcdutl", "/srv/tools/etcdctl"}, Users: []string{"root"}, Path: "/home/admin/bin:/usr/local/bin:/usr/bin",
		SudoPath: "/sbin:/bin:/usr/sbin:/usr/bin", Cron: layout.Cronie, Sh: "bash", Missing: []string{"curl", "flock", "timeout", "crictl", "ctr"},
		Utilities: []string{},
	}))
	g.Expect(c.Others[0].System).To(Equal(layout.System{
		Tools: []string{}, Users: []string{"root"}, Cron: layout.DebianCron, CronPath: "/usr/local/bin:/usr/bin:/snap/bin", Sudo: layout.SudoPassword,
		Utilities: []string{},
	}))
}

func TestImportNotesThatAMemberLacksTheTools(t *testing.T) {
	fakeNodes(t, podNode+"-- a/usr/bin/ls --\n")
	text, err := run(t, Options{}, "a")
	must(t, err)
	wantIn(t, text, "a: etcdctl is not on the PATH", "a: etcdutl is not on the PATH")
	wantIn(t, content("out/cluster.yaml"), "system:\n  tools: []\n")
}
