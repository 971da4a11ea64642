package diskspace

import "context"

// Meter is a host that can report its disk usage, provided that it was created with support for disk faults.
type Meter interface {
	DiskSpace(context.Context) (Usage, error)
}

// Usage describes the space on a host's disk, in bytes.
type Usage struct {
	Mount          string // harness.DiskMount, unless a system container keeps its data elsewhere
	Capacity, Used int64  // see harness.DiskFault.Capacity
	RealFree       int64  // free space on the local file system that backs the disk
}
