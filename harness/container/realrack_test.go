//go:build linux

package container

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestAMountPointInsideTheFaultableDiskNeedsAUserNamespace(t *testing.T) {
	const confined = "--no-user-namespace is set"
	g := NewWithT(t)
	m := layout.Member{DataDir: "/var/lib/etcd", MountPoints: []layout.MountPoint{{Path: "/var/lib/wal"}}}
	g.Expect(diskOf(m, "")).To(Equal("/var/lib"))
	g.Expect(diskOf(m, confined)).Error().To(MatchError(ContainSubstring("the mount point /var/lib/wal inside /var/lib")))

	m.MountPoints = append(m.MountPoints, layout.MountPoint{Path: m.DataDir})
	g.Expect(diskOf(m, confined)).To(Equal(m.DataDir))
}
