package layout

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"
)

func TestMachinesGetEmptyDirectories(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	g.Expect(Write("c", "systemd")).To(Succeed())
	before, _, err := Checksums(nil, "c")
	g.Expect(err).NotTo(HaveOccurred())
	for _, dir := range []string{"m1/srv/our uploads", "all/lib/x", "workstation/srv/out", "m1/var/lib/etcd/member", "m1/proc/1", "notes/etc"} {
		g.Expect(os.MkdirAll("c/"+dir, 0o755)).To(Succeed())
	}

	c := lose(t, "c", 0, "new", "m1")
	g.Expect(c.Members[0].Dirs).To(ContainElements("/srv/our uploads", "/usr/lib/x"))
	g.Expect(c.Members[0].Dirs).NotTo(ContainElement(MatchRegexp("^/proc|^/var/lib/etcd")))
	g.Expect(c.Members[1].Dirs).To(And(ContainElement("/usr/lib/x"), Not(ContainElement("/srv"))))
	g.Expect(c.NewMachines[0].Dirs).To(Equal(c.Members[0].Dirs))
	g.Expect(c.Workstation.Dirs).To(Equal([]string{"/srv", "/srv/out"}))
	after, _, err := Checksums(nil, "c")
	g.Expect(after, err).To(Equal(before), "a checkout without these directories must have the same checksum")
}
