package hardware

import (
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/reports"
)

// This describes the local machine. disk is a directory on the file system that stores the hosts' data, or "" if that data is
// stored elsewhere.
func This(disk string) reports.Machine {
	return machineOf("/proc", disk)
}

func machineOf(proc, disk string) reports.Machine {
	m := reports.Machine{CPUs: runtime.NumCPU(), OS: runtime.GOOS + "/" + runtime.GOARCH}
	m.Model = valueIn(filepath.Join(proc, "cpuinfo"), "model name", "CPU part")
	m.Memory = bytesIn(filepath.Join(proc, "meminfo"), "MemTotal")
	if release, err := os.ReadFile(filepath.Join(proc, "sys/kernel/osrelease")); err == nil {
		m.Kernel = strings.TrimSpace(string(release))
	}
	if path, err := filepath.Abs(disk); err == nil && disk != "" {
		m.Disk = fileSystem(filepath.Join(proc, "self/mountinfo"), path)
	}
	return m
}

// PeakMemory returns the peak resident memory of this process in bytes, or 0 if the kernel does not report it.
func PeakMemory() int64 { return bytesIn("/proc/self/status", "VmHWM") }

// bytesIn reads a value in kB from a /proc file and returns it in bytes, or 0 if it is missing.
func bytesIn(path, name string) int64 {
	number, _, _ := strings.Cut(valueIn(path, name), " ")
	kib, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		return 0
	}
	return kib << 10
}

// valueIn is the first value of any of the names in a file of lines "name : value".
func valueIn(path string, names ...string) string {
	text, err := os.ReadFile(path)
	if err != nil {
		return ""
	}
	for line := range strings.Lines(string(text)) {
		name, value, ok := strings.Cut(line, ":")
		for _, n := range names {
			if ok && strings.TrimSpace(name) == n {
				return strings.TrimSpace(value)
			}
		}
	}
	return ""
}

// fileSystem returns the type of the file system that contains path. It uses the last mount at the longest matching mount point
// (see mountinfo in proc(5)).
func fileSystem(mountinfo, path string) string {
	text, err := os.ReadFile(mountinfo)
	if err != nil {
		return ""
	}
	found, at := "", ""
	for line := range strings.Lines(string(text)) {
		fields := strings.Fields(line)
		for i, f := range fields {
			if f != "-" || i < 6 || i+1 >= len(fields) {
				continue
			}
			point := fields[4]
			if above := point == "/" || path == point || strings.HasPrefix(path, point+"/"); above && len(point) >= len(at) {
				found = fields[i+1]
				at = point
			}
			break
		}
	}
	return found
}
