package hardware

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"
)

func TestMeasureDisk(t *testing.T) {
	g := NewWithT(t)
	dir := t.TempDir()
	positive := BeNumerically(">", 0)
	g.Expect(MeasureDisk(t.Context(), dir)).To(And(HaveField("Write", positive), HaveField("Fsync", positive)))
	g.Expect(os.ReadDir(dir)).To(BeEmpty())

	g.Expect(MeasureDisk(t.Context(), filepath.Join(dir, "missing"))).Error().To(MatchError(os.ErrNotExist))

	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	g.Expect(MeasureDisk(cancelled, dir)).Error().To(MatchError(context.Canceled))
}
