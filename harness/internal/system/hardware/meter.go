package hardware

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// sampleInterval is long, because each sample reads the files of all processes.
const sampleInterval = 2 * time.Second

// openMeters counts the drills and rehearsals that this process is running.
var openMeters atomic.Int64

// Meter measures the load during one drill or rehearsal.
type Meter struct {
	runtime string

	mu   sync.Mutex
	load Load
}

// OpenMeter returns a meter for hosts of the named runtime. The caller must close it when the hosts are gone.
func OpenMeter(runtime string) *Meter {
	openMeters.Add(1)
	return &Meter{runtime: runtime}
}

// Close must be called once.
func (*Meter) Close() { openMeters.Add(-1) }

// Load returns the sum of all measurements.
func (m *Meter) Load() Load {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.load
}

// Measure samples the machine until ctx is done.
func (m *Meter) Measure(ctx context.Context) {
	proc := os.DirFS("/proc")
	before := readSample(proc, os.Getpid())
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(sampleInterval):
		}
		now := readSample(proc, os.Getpid())
		if m.seesHosts(before) && m.seesHosts(now) {
			load := now.since(before)
			load.shared = openMeters.Load() > 1
			m.mu.Lock()
			m.load.add(load)
			m.mu.Unlock()
		}
		before = now
	}
}

// seesHosts is false for pods, for a remote engine, and if firedrill itself runs in a container.
func (m *Meter) seesHosts(s sample) bool {
	return m.runtime == "process" || (m.runtime == "container" && s.hasContainers)
}
