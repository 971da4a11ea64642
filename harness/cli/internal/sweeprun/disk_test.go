package sweeprun

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/process"
	"github.com/etcd-firedrill/firedrill/harness/sweep"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

func TestDiskIsMeasuredWhenASweepWithoutRunsIsResumed(t *testing.T) {
	g := NewWithT(t)
	var printed strings.Builder
	plan := policy.Defaults()
	s := Sweep{Dir: t.TempDir(), Stored: &policy.Result{Policy: plan.Policy, Sweep: plan.Sweep}, Console: &console.Console{Out: &printed, Err: &printed}}
	book, err := sweep.Begin(s.Dir, *s.Stored)
	g.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { g.Expect(book.Close()).To(Succeed()) })

	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	g.Expect(s.measureDisk(interrupted, book, &process.Runtime{}, s.Dir)).To(MatchError(context.Canceled))

	g.Expect(s.measureDisk(t.Context(), book, &process.Runtime{}, filepath.Join(s.Dir, "missing"))).To(Succeed())
	g.Expect(printed.String()).To(ContainSubstring("warning: measure the disk"))

	g.Expect(s.measureDisk(t.Context(), book, &process.Runtime{}, s.Dir)).To(Succeed())
	g.Expect(book.Result().DiskSpeed).NotTo(BeNil())
}

func TestDiskEstimateAgreesWithTheManual(t *testing.T) {
	s := Sweep{Dir: t.TempDir(), Plan: policy.Defaults()}
	s.Plan.Sweep.Procedures = nil
	s.Plan.Sweep.Runbook.File = "restore.sh"
	s.Plan.Sweep.Members = []int{3}
	s.Plan.Sweep.Sizes = []policy.Size{6 << 30}
	needed, _ := s.DiskSpace() // this machine need not have the space

	NewWithT(t).Expect(os.ReadFile("../../../../cmd/firedrill/manual/09-measure-restore-times.md")).To(ContainSubstring("needs about %s with a runbook", needed))
}

func TestTheUsersSnapshotNeedsNoSpaceForADataset(t *testing.T) {
	const size = 8 << 20
	s := Sweep{Dir: t.TempDir(), Plan: policy.Defaults()}
	s.Plan.Sweep.Procedures = nil
	s.Plan.Sweep.Runbook.File = "restore.sh"
	s.Plan.Sweep.Members = []int{3}
	s.Plan.Sweep.Sizes = []policy.Size{size}
	generated, _ := s.DiskSpace() // this machine need not have the space
	s.Plan.Sweep.PreloadFrom = "snapshot.db"
	own, _ := s.DiskSpace()

	NewWithT(t).Expect(generated - own).To(BeEquivalentTo(size))
}
