package reports

// Machine describes the machine that ran a measurement, as reported by its kernel.
type Machine struct {
	CPUs   int    `json:"cpus"`
	Model  string `json:"cpu_model,omitempty"`
	Memory int64  `json:"memory_bytes,omitempty"`
	OS     string `json:"os"` // "linux/amd64"
	Kernel string `json:"kernel,omitempty"`
	Disk   string `json:"disk,omitempty"` // the file system that stores the hosts
}

// DiskSpeed is the measured speed of a disk.
type DiskSpeed struct {
	Write int64 `json:"write_bytes_per_second"` // sequential, including fsync
	Fsync int64 `json:"fsync_us"`               // the median time to write and sync 4 KiB, in microseconds
	// OfHosts is true if the drill's hosts are known to use this disk.
	OfHosts bool `json:"of_hosts"`
}
