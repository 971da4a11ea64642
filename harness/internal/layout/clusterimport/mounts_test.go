//go:build linux

package clusterimport

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestImportWritesTheMountPointsOfTheDataAndTheLog(t *testing.T) {
	node := strings.Replace(podNode, "--data-dir=/srv/data", "--data-dir=/srv/data, --wal-dir=/srv/fast/log", 1)
	for name, c := range map[string]struct {
		data, log string // what findmnt says
		want      map[string]string
	}{
		"the root":     {"/ ext4 /", "/ ext4 /", nil},
		"two disks":    {"/srv/data ext4 /", "/srv/fast xfs /", map[string]string{"/srv/data": "ext4", "/srv/fast": "xfs"}},
		"an automount": {"/srv autofs /\n/srv xfs /", "/srv xfs /", map[string]string{"/srv": "xfs"}},
		"a bind mount": {"/srv/data ext4 /etcd", "/ ext4 /", map[string]string{"/srv/data": "bind"}},
		"a symlink":    {"/mnt/ssd ext4 /", "/ ext4 /", nil},
	} {
		t.Run(name, func(t *testing.T) {
			fakeNodes(t, node+"-- a/says/mount-of-data --\n"+c.data+"\n-- a/says/mount-of-log --\n"+c.log)
			_, err := run(t, Options{}, "a")
			must(t, err)
			cluster, err := layout.Load("out", 0, nil)
			must(t, err)
			g := NewWithT(t)
			g.Expect(cluster.Members[0].System.Mounts).To(Equal(c.want))
			g.Expect(cluster.Members[0].MountPoints).To(HaveLen(len(c.want)))
		})
	}
}

func TestImportNotesThatItCannotSeeTheMountPoint(t *testing.T) {
	fakeNodes(t, podNode)
	text, err := run(t, Options{}, "a")
	must(t, err)
	wantIn(t, text, "could not determine whether /srv/data is on a disk of its own")
}
