//go:build linux

package agent

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

func TestOnlyTheUseOfAWatchedUtilityIsReported(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	const zones = "usr/share/zoneinfo/"
	for _, name := range []string{"usr/bin/bzcat", "usr/bin/zip", zones + "Etc/UTC", zones + "Etc/GMT-3", zones + "Asia/Tokyo"} {
		g.Expect(os.MkdirAll(filepath.Dir(name), 0o755)).To(Succeed())
		g.Expect(os.WriteFile(name, nil, 0o600)).To(Succeed())
	}
	used := make(chan string, 9)
	watchUtilities(t.Context(), ".", []string{"bzip2", "tzdata", "zstd"}, func(s realstep.Step) { used <- s.Title })

	firstReportAfter := func(names ...string) (utility string) {
		for _, name := range names {
			f, err := os.Open(name)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(f.Close()).To(Succeed())
		}
		g.Eventually(used, time.Minute).Should(Receive(&utility))
		return utility
	}
	g.Expect(firstReportAfter("usr/bin/zip", zones+"Etc/UTC", zones+"Asia", "usr/bin/bzcat")).To(Equal("bzip2"))
	g.Expect(firstReportAfter(zones + "Asia/Tokyo")).To(Equal("tzdata"))
	g.Expect(firstReportAfter(zones + "Etc/GMT-3")).To(Equal("tzdata"))
}

func TestUtilitiesThatCannotBeWatchedAreAllReported(t *testing.T) {
	used := make(chan string, 9)
	const notADirectory = os.DevNull
	watchUtilities(t.Context(), notADirectory, []string{"zip", "zstd"}, func(s realstep.Step) { used <- s.Title })
	NewWithT(t).Eventually(used, time.Minute).Should(Receive(Equal("zip and zstd")))
}
