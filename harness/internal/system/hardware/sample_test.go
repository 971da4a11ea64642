package hardware

import (
	"fmt"
	"testing"
	"testing/fstest"
	"time"
)

const self = 10

// work is the ticks of each kind of process, out of 1,000.
type work struct{ child, host, exiting, kernel, engine, otherContainer, otherBytes int }

func sampleAfter(w work, ticks int) sample {
	busy := w.child + w.host + w.exiting + w.kernel + w.engine + w.otherContainer
	proc := fstest.MapFS{
		"stat":      {Data: fmt.Appendf(nil, "cpu  %d 0 0 %d 0 0 0 0 0 0\n", busy, ticks-busy)},
		"20/cgroup": {Data: []byte("0::/system.slice/docker-abc.scope/host-7\n")},
		"21/cgroup": {Data: []byte("1:cpu:/\n")},
		"30/cgroup": {Data: []byte("0::/docker/def\n")},
		"30/io":     {Data: fmt.Appendf(nil, "wchar: 1\nwrite_bytes: %d\n", w.otherBytes)},
	}
	add := func(pid int, name string, parent, flags, ticks int) {
		stat := fmt.Appendf(nil, "%d (%s) S %d 0 0 0 0 %d 0 0 0 0 %d 0 0 0 20", pid, name, parent, flags, ticks)
		proc[fmt.Sprint(pid, "/stat")] = &fstest.MapFile{Data: stat}
	}
	add(3, "kworker/0:1", 2, 0x00200040, w.kernel)
	add(4, "dockerd", 1, 0, w.engine)
	add(self, "firedrill", 1, 0, 0)
	add(11, "a (strange) name", self, 0, w.child)
	add(20, "etcd", 4, 0, w.host)
	add(21, "etcdutl", 20, 0, w.exiting)
	add(30, "etcd", 4, 0, w.otherContainer)

	s := readSample(proc, self)
	s.at = time.UnixMilli(int64(ticks))
	return s
}

func TestLoadIsToldApartByItsOrigin(t *testing.T) {
	AddContainer("abc")
	for name, c := range map[string]struct {
		work         work
		quiet, warns bool
	}{
		"our restore uses every CPU": {work{child: 250, host: 250, kernel: 250, engine: 250}, true, false},
		"a host's program exits":     {work{exiting: 1000}, true, false},
		"another container competes": {work{host: 500, otherContainer: 500}, false, true},
		"there are CPUs for both":    {work{host: 100, otherContainer: 400}, false, false},
		"another program writes":     {work{host: 500, otherBytes: 100 << 20}, false, false},
		"a host's counters vanish":   {work{host: -100, otherContainer: 1000}, false, false},
	} {
		load := sampleAfter(c.work, 2000).since(sampleAfter(work{}, 1000))
		if load.IsQuiet() != c.quiet || (load.Warning() != "") != c.warns {
			t.Errorf("%s: got quiet=%t and the warning %q, want quiet=%t and warns=%t", name, load.IsQuiet(), load.Warning(), c.quiet, c.warns)
		}
	}
}
