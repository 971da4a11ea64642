package scenarios_test

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
)

// BenchmarkLargeDrill runs a drill of a policy with 2 GiB on one member. It should take at most 3 times as long as its restore,
// and need at most 6 times its database on disk.
func BenchmarkLargeDrill(b *testing.B) { reportMeasured(b, "drill", 2048, 1) }

// BenchmarkRunbookOverhead runs the starter restore.sh in a drill, and then without traffic and recording. The ratio should be at
// most 1.15.
func BenchmarkRunbookOverhead(b *testing.B) {
	for _, mebibytes := range []int{32, 1024} {
		b.Run(fmt.Sprint(mebibytes, "MiB"), func(b *testing.B) { reportMeasured(b, "overhead", mebibytes, 3) })
	}
}

// reportMeasured reports the figures of one step of measure.sh.
func reportMeasured(b *testing.B, step string, mebibytes, members int) {
	g := NewWithT(b)
	program := buildCommand(b, "..")
	base := debian.BaseImage(b)
	costOf(b, program, base, 1) // builds the images
	for b.Loop() {
		var log strings.Builder
		script := exec.Command("testdata/large/measure.sh", program, step, strconv.Itoa(mebibytes), strconv.Itoa(members))
		script.Env = append(os.Environ(), "FIREDRILL_BASE_IMAGE="+base)
		script.Stderr = &log
		figures, err := script.Output()
		g.Expect(err).NotTo(HaveOccurred(), "%s", &log)

		for line := range strings.Lines(string(figures)) {
			var unit string
			var value float64
			g.Expect(fmt.Sscan(line, &unit, &value)).To(Equal(2))
			b.ReportMetric(value, unit)
		}
	}
}
