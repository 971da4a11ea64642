package starter

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestScriptsDoNotFitAMountPointThatTheyMustReplace(t *testing.T) {
	for _, c := range []struct{ mount, flag, file, refusal string }{
		{"/var/lib/etcd", "--wal-dir=/wal/etcd", restoreFile, ""},
		{"/var/lib/etcd/member/wal", "--pre-vote", restoreFile, "cannot be moved aside"},
		{"/wal", "--wal-dir=/wal/etcd", replaceFile, ""},
		{"/wal", "--wal-dir=/wal", restoreFile, ""},
		{"/wal", "--wal-dir=/wal", replaceFile, "cannot create its write-ahead log"},
	} {
		g := NewWithT(t)
		cluster, err := layout.Load("systemd", 0, []string{c.flag})
		g.Expect(err).NotTo(HaveOccurred())
		cluster.Members[1].MountPoints = []layout.MountPoint{{Path: c.mount}}
		_, err = newSite(cluster, c.file)
		if c.refusal == "" {
			g.Expect(err).NotTo(HaveOccurred(), "%+v", c)
		} else {
			g.Expect(err).To(MatchError(ContainSubstring(c.refusal)), "%+v", c)
		}
	}
}
