package backups

import (
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
)

func TestALargeSnapshotIsKeptWithoutACopy(t *testing.T) {
	const (
		size = 48 << 20
		sum  = "152ba99dbaf6c7dde5955a8484835194ed4fc0f20a0ea774667f148a25cb03c4" // of that many zeros
	)
	g := NewWithT(t)
	b := New(&record.Recorder{DataDir: t.TempDir()}, nil, harness.BackupJob{})
	g.Expect(b.Open(t.Context(), "", "")).To(Succeed())
	defer b.Close(t.Context(), false)
	snapshot, err := os.OpenFile(b.Scratch(), os.O_RDWR|unix.O_TMPFILE, 0o600)
	if err != nil {
		t.Skip("this file system has no files without a name:", err)
	}
	defer snapshot.Close()
	g.Expect(snapshot.Truncate(size)).To(Succeed())

	one := harness.Backup{Name: "etcd.tar.age", Bytes: size}
	g.Expect(b.Keep(t.Context(), &one, snapshot)).To(Succeed())
	g.Expect(one.SHA256).To(Equal(sum))
	kept, err := os.Stat(filepath.Join(b.Store.Dir, one.Name))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(snapshot.Stat()).To(Satisfy(func(original os.FileInfo) bool { return os.SameFile(original, kept) }))
}
