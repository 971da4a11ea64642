package hardware

import (
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

func TestSlowFsyncsAreRecordedWithTheirTimes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		began := time.Now()
		w := Watch{stop: make(chan struct{}), now: func() time.Duration { return time.Since(began) }}
		time.AfterFunc(10*time.Second, func() { close(w.stop) })

		w.watchDisk(func() error {
			if now := w.now(); now >= 2000*ms && now < 3000*ms {
				return wait.For(t.Context(), 700*ms)
			}
			return wait.For(t.Context(), 10*ms)
		})

		want := []harness.BusyPeriod{
			{From: 2000 * ms, To: 2700 * ms, Stalled: true, Disk: true},
			{From: 2700 * ms, To: 3400 * ms, Stalled: true, Disk: true},
		}
		if got := w.record; !slices.Equal(got.BusyPeriods, want) || got.FsyncWorst != 700*ms {
			t.Errorf("got %+v and at worst %v, want %+v and 700ms", got.BusyPeriods, got.FsyncWorst, want)
		}
	})
}

func TestTheDiskProbeLeavesNoFileInItsDirectory(t *testing.T) {
	dir := t.TempDir()
	probe := openProbe(dir)
	defer probe.close()
	if err := probe.sync(); err != nil {
		t.Fatal(err)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) > 0 {
		t.Errorf("got the files %v and the error %v, want neither", files, err)
	}
}
