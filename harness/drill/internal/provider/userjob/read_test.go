package userjob

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"filippo.io/age"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// printingHost answers each command with the same output and error.
type printingHost struct {
	harness.Host
	output []byte
	err    error
}

func (h printingHost) Exec(_ context.Context, _ []string, s harness.Streams) (int, error) {
	_, err := io.Copy(s.Out, bytes.NewReader(h.output))
	return 0, errors.Join(err, h.err)
}

func TestABackupIsVerifiedWhileItArrives(t *testing.T) {
	g := NewWithT(t)
	dir := t.TempDir()
	g.Expect(dataset.Write(t.Context(), filepath.Join(dir, "snapshot.db"), dataset.Spec{Keys: 100, ValueSize: 2048})).Error().NotTo(HaveOccurred())
	key, err := age.GenerateX25519Identity()
	g.Expect(err).NotTo(HaveOccurred())
	var file bytes.Buffer
	encrypting, err := age.Encrypt(&file, key.Recipient())
	g.Expect(err).NotTo(HaveOccurred())
	archive := tar.NewWriter(encrypting)
	g.Expect(errors.Join(archive.AddFS(os.DirFS(dir)), archive.Close(), encrypting.Close())).To(Succeed())
	whole := file.Bytes()

	c := newCatalog(nil, &layout.Cluster{Job: &layout.BackupJob{}})
	c.key = key
	defer c.release()
	read := func(h printingHost) (*content, error) {
		return c.read(t.Context(), h, "/backups/etcd.tar.age", io.Discard)
	}

	g.Expect(read(printingHost{output: whole[:len(whole)/2], err: harness.ErrHostOff})).Error().To(MatchError(harness.ErrHostOff))
	truncated, err := read(printingHost{output: whole[:len(whole)-1]})
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(truncated.problem).To(HavePrefix("it cannot be decrypted"))
	g.Expect(c.unpacked).To(BeEmpty())

	g.Expect(read(printingHost{output: whole})).To(Equal(&content{size: int64(len(whole)), packed: "age, tar", cipher: "age", revision: 101}))
	g.Expect(c.unpacked).To(HaveLen(1))

	version := backupfiles.Version{Path: "/backups/etcd.tar.age", SHA256: fmt.Sprintf("%x", sha256.Sum256(whole))}
	for name, hosts := range map[string]struct{ node, workstation printingHost }{
		"the node has it":         {printingHost{output: whole}, printingHost{err: errors.New("not to be asked")}},
		"the node is off":         {printingHost{err: harness.ErrHostOff}, printingHost{output: whole}},
		"the node has changed it": {printingHost{output: whole[:len(whole)/2]}, printingHost{output: whole}},
	} {
		c.holders = map[backupfiles.Version]harness.Host{version: hosts.node}
		found, err := c.readVersion(t.Context(), hosts.workstation, version)
		g.Expect(err).NotTo(HaveOccurred(), name)
		g.Expect(found.revision).To(BeEquivalentTo(101), name)
	}
}
