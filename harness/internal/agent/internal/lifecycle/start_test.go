//go:build linux

package lifecycle

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"
	"go.uber.org/zap"

	"go.etcd.io/etcd/server/v3/storage/wal"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestALogThatEtcdBeginsInAnEmptyDirectoryIsItsOwn(t *testing.T) {
	g := NewWithT(t)
	running := WAL{Dir: t.TempDir() + "/wal"}
	g.Expect(os.Mkdir(running.Dir, 0o700)).To(Succeed())
	running.Identify()

	log, err := wal.Create(zap.NewNop(), running.Dir, nil)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(log.Close()).To(Succeed())
	running.Identify()

	var data Data
	data.Exited(running)
	g.Expect(data.Origin(running.Dir, harness.EtcdStart{}).Data).To(Equal(harness.OwnData))
}
