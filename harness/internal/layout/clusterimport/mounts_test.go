//go:build linux

package clusterimport

import (
	"os"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestImportWritesTheMountPointsOfTheDataAndTheLog(t *testing.T) {
	node := strings.Replace(podNode, "--data-dir=/srv/data", "--data-dir=/srv/data, --wal-dir=/srv/fast/log", 1)
	for name, c := range map[string]struct {
		mounts string // what findmnt says after the root
		want   map[string]string
	}{
		"other disks":  {"/srv/data2 ext4 /\n/proc proc /", nil},
		"two disks":    {"/srv/data ext4 /\n/srv/fast xfs /", map[string]string{"/srv/data": "ext4", "/srv/fast": "xfs"}},
		"an automount": {"/srv autofs /\n/srv xfs /", map[string]string{"/srv": "xfs"}},
		"a bind mount": {"/srv/data ext4 /etcd", map[string]string{"/srv/data": "bind"}},
	} {
		t.Run(name, func(t *testing.T) {
			fakeNodes(t, node+"-- a/says/mounts --\n/ ext4 /\n"+c.mounts)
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

func TestImportNamesAMountPointBehindASymlink(t *testing.T) {
	fakeNodes(t, podNode+"-- a/mnt/ssd/member/wal/0.wal --\n-- a/says/mounts --\n/ ext4 /\n/boot ext4 /\n/mnt/ssd xfs /")
	must(t, os.RemoveAll("a/srv/data"))
	must(t, os.MkdirAll("a/srv", 0o755))
	must(t, os.Symlink("../mnt/ssd", "a/srv/data"))
	text, err := run(t, Options{}, "a")
	must(t, err)
	wantIn(t, text, "/srv/data is on the disk at /mnt/ssd through a symlink")
	NewWithT(t).Expect(text).NotTo(Or(ContainSubstring("disk at /boot"), ContainSubstring("wal is on the disk")))
}
