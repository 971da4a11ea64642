package hardware

import (
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// containers has the ID of each container that this process has created.
var containers sync.Map

// AddContainer makes the processes of a container count as firedrill's own.
func AddContainer(id string) { containers.Store(id, true) }

// engines are the programs that work on behalf of containers, by the first 15 bytes of their names.
var engines = []string{"dockerd", "containerd", "containerd-shim", "docker-proxy", "fuse-overlayfs", "podman", "conmon"}

// sample has the machine's counters at one moment. It is zero if they cannot be read.
type sample struct {
	at                                    time.Time
	ticks, idleTicks, busyTicks, ownTicks int64
	otherBytes                            int64
	hasContainers                         bool
}

// since returns the load between two samples. It is unknown if a host's counters have vanished with its processes.
func (s sample) since(before sample) Load {
	own := s.ownTicks - before.ownTicks
	if before.ticks == 0 || s.ticks == 0 || own < 0 {
		return Load{}
	}
	return Load{
		span:       s.at.Sub(before.at),
		ticks:      s.ticks - before.ticks,
		idleTicks:  s.idleTicks - before.idleTicks,
		otherTicks: s.busyTicks - before.busyTicks - own,
		otherBytes: max(0, s.otherBytes-before.otherBytes),
	}
}

// readSample reads the counters of proc_stat(5), and of each process. Kernel threads count as our own, because they write the
// hosts' files to the disk.
func readSample(proc fs.FS, self int) sample {
	var user, nice, system, idle, iowait, irq, softirq, steal int64
	_, err := fmt.Sscanf(read(proc, "stat"), "cpu %d %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &iowait, &irq, &softirq, &steal)
	if err != nil {
		return sample{}
	}
	s := sample{at: time.Now(), idleTicks: idle + iowait, busyTicks: user + nice + system + steal}
	s.ticks = s.idleTicks + s.busyTicks + irq + softirq

	all := readProcesses(proc)
	ours := map[int]bool{self: true}
	for pid, p := range all {
		if !p.isKernel && isInContainer(proc, pid) {
			ours[pid] = true
			s.hasContainers = true
		}
	}
	for pid, p := range all {
		if p.isKernel || descends(all, pid, ours) || slices.Contains(engines, p.name) {
			s.ownTicks += p.ticks
		} else {
			s.otherBytes += diskBytes(proc, pid)
		}
	}
	return s
}

// read returns "" for the file of a process that has ended, or that belongs to another user.
func read(proc fs.FS, name string) string {
	text, _ := fs.ReadFile(proc, name)
	return string(text)
}

type process struct {
	name     string
	parent   int
	ticks    int64 // including those of the children that it has waited for
	isKernel bool
}

func readProcesses(proc fs.FS) map[int]process {
	all := map[int]process{}
	entries, _ := fs.ReadDir(proc, ".") // the caller has just read a file in it
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if p, ok := parseProcess(read(proc, entry.Name()+"/stat")); ok {
			all[pid] = p
		}
	}
	return all
}

// parseProcess reads the format of proc_pid_stat(5).
func parseProcess(stat string) (p process, ok bool) {
	const (
		parent, flags, utime, stime, cutime, cstime = 1, 6, 11, 12, 13, 14 // positions after the name
		kernelThread                                = 0x00200000           // PF_KTHREAD
	)
	_, stat, _ = strings.Cut(stat, "(")
	end := strings.LastIndexByte(stat, ')')
	fields := strings.Fields(stat[end+1:])
	if end < 0 || len(fields) <= cstime {
		return p, false
	}
	number := func(position int) int64 {
		n, _ := strconv.ParseInt(fields[position], 10, 64) // the kernel has printed it
		return n
	}
	return process{
		name:     stat[:end],
		parent:   int(number(parent)),
		ticks:    number(utime) + number(stime) + number(cutime) + number(cstime),
		isKernel: number(flags)&kernelThread != 0,
	}, true
}

// descends reports whether a process is one of ancestors, or below one. This also finds a container's exiting processes, which
// cgroup v1 shows in the root cgroup (proc_cgroup_show in Linux's kernel/cgroup/cgroup.c).
func descends(all map[int]process, pid int, ancestors map[int]bool) bool {
	for range len(all) { // a reused process ID could form a cycle
		if ancestors[pid] || pid == 0 {
			break
		}
		pid = all[pid].parent
	}
	return ancestors[pid]
}

// isInContainer looks for one of our containers in a cgroup's path, such as /docker/ID or /system.slice/docker-ID.scope.
func isInContainer(proc fs.FS, pid int) bool {
	isSeparator := func(c rune) bool { return strings.ContainsRune("/-.:\n", c) }
	for part := range strings.FieldsFuncSeq(read(proc, fmt.Sprint(pid, "/cgroup")), isSeparator) {
		if _, isOurs := containers.Load(part); isOurs {
			return true
		}
	}
	return false
}

// diskBytes reads proc_pid_io(5).
func diskBytes(proc fs.FS, pid int) (sum int64) {
	for line := range strings.Lines(read(proc, fmt.Sprint(pid, "/io"))) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		if name == "read_bytes" || name == "write_bytes" {
			n, _ := strconv.ParseInt(value, 10, 64) // the kernel has printed it
			sum += n
		}
	}
	return sum
}
