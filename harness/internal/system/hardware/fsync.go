package hardware

import (
	"os"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/delay"
)

// diskProbe is a file for timing fsyncs. It has no name, so that no reader of its directory sees it.
type diskProbe struct {
	file *os.File // nil if it could not be created, and then every sync fails
}

func openProbe(dir string) diskProbe {
	probe, _ := createProbe(dir) // a drill can do without it
	return probe
}

func createProbe(dir string) (diskProbe, error) {
	file, err := os.CreateTemp(dir, ".fsync")
	if err != nil {
		return diskProbe{}, err
	}
	_ = os.Remove(file.Name())
	return diskProbe{file}, nil
}

// sync writes 4 KiB, and waits until the disk has them.
func (p diskProbe) sync() error {
	if _, err := p.file.WriteAt(make([]byte, 4096), 0); err != nil {
		return err
	}
	return p.file.Sync()
}

func (p diskProbe) close() { _ = p.file.Close() }

// watchDisk times fsyncs until the watch stops. The interval equals the limit, so a disk that stays slow is measured without a
// pause.
func (w *Watch) watchDisk(fsync func() error) {
	ticker := time.NewTicker(delay.FsyncLimit)
	defer ticker.Stop()
	for {
		w.timeFsync(fsync)
		select {
		case <-w.stop:
			return
		case <-ticker.C:
		}
	}
}

// timeFsync times one fsync, and records a slow one as a stall. An fsync that fails says nothing about the disk's speed.
func (w *Watch) timeFsync(fsync func() error) {
	began := time.Now()
	if err := fsync(); err != nil {
		return
	}
	took := time.Since(began)

	w.mu.Lock()
	defer w.mu.Unlock()
	w.record.FsyncWorst = max(w.record.FsyncWorst, took)
	if took > delay.FsyncLimit {
		ended := w.now()
		w.addPeriod(harness.BusyPeriod{From: ended - took, To: ended, Stalled: true, Disk: true})
	}
}
