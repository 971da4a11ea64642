package harness

import (
	"context"
	"time"
)

// Faultable lists the kinds of fault injection that a host supports. Each slows the drill down, so hosts support only the kinds
// that the drill needs.
type Faultable struct {
	// Network means that connections to etcd pass through a relay on its host.
	Network bool
	// Disk means that DiskMount is a file system of our own, which loses unsynced data when the host loses its power.
	Disk bool
	// Address means that the host can come back at another address.
	Address bool
}

// DiskMount is the directory that faults of the disk apply to.
const DiskMount = "/var/lib"

// With returns the union of f and other.
func (f Faultable) With(other Faultable) Faultable {
	return Faultable{Network: f.Network || other.Network, Disk: f.Disk || other.Disk, Address: f.Address || other.Address}
}

// faultWithNeeds is implemented by a Fault that requires hosts to support network, disk or address faults.
type faultWithNeeds interface{ Needs() Faultable }

// NeededBy returns the features that hosts need for these faults. A Fault declares them by a method Needs.
func NeededBy(faults ...Fault) (parts Faultable) {
	for _, f := range faults {
		if f, ok := f.(faultWithNeeds); ok {
			parts = parts.With(f.Needs())
		}
	}
	return parts
}

// Impairable is a Host that supports the network and disk faults that its HostSpec enables.
type Impairable interface {
	// Faultable returns the parts that can fail.
	Faultable() Faultable
	// Impair adds an impairment, and returns when it is in effect on every host that it concerns.
	Impair(context.Context, Impairment) error
	// Heal ends all impairments of the host. Nothing else does, not even a reboot.
	Heal(context.Context) error
	// Impairments returns the active impairments.
	Impairments() []Impairment
	// DiskSpace returns the usage of the disk. It is an error if the host has no disk faults.
	DiskSpace(context.Context) (DiskUsage, error)
	// IsFull reports whether a fault has left no space on the disk.
	IsFull() bool
}

// DiskUsage describes the space on a host's disk, in bytes.
type DiskUsage struct {
	Mount          string // DiskMount, unless a system container keeps its data elsewhere
	Capacity, Used int64  // see DiskFault.Capacity
	RealFree       int64  // free space on the local file system that backs the disk
}

// Impairment is a lasting fault of one host's network or disk.
type Impairment struct {
	Text string // a human-readable description
	Link *LinkFault
	Disk *DiskFault
}

// LinkFault is a network fault between a host and the other hosts.
type LinkFault struct {
	Clients   bool     // affect the traffic with etcd's clients instead
	Except    []string // addresses of hosts that stay reachable
	Direction Direction

	Cut   bool          // nothing arrives, and the sender gets no error
	Flap  time.Duration // the link is alternately down and up for this long
	Delay time.Duration
	Loss  int // the percentage of segments that TCP has to retransmit
}

// Direction selects whether a LinkFault affects a host's incoming traffic, outgoing traffic, or both.
type Direction string

// The directions.
const (
	BothWays Direction = ""
	Inbound  Direction = "inbound"
	Outbound Direction = "outbound"
)

// DiskFault is a fault that affects writes under DiskMount.
type DiskFault struct {
	Error                 DiskError // empty if writes succeed
	WriteDelay, SyncDelay time.Duration
	// Capacity is how many bytes the files may take; 0 means there is no limit. A disk without free space refuses every write.
	Capacity int64
}

// DiskError is the error that writes to a faulty disk return.
type DiskError string

// The errors of a disk.
const (
	NoSpace  DiskError = "ENOSPC" // files can still be removed
	ReadOnly DiskError = "EROFS"
	IOError  DiskError = "EIO"
)

// Heal is an Action on a host: repair its network and its disk. It stands for the work of other teams, such as a new switch, or
// a faster or larger volume. Damaged data stays damaged.
type Heal struct{}

func (Heal) String() string { return "firedrill host heal {{name}}" }

// Do ends the host's impairments, and prints them.
func (Heal) Do(ctx context.Context, _ Site, on Host, _ string) (out Output, err error) {
	h, ok := on.(Impairable)
	if !ok || len(h.Impairments()) == 0 {
		return Output{Stdout: "nothing is wrong with the network or the disk of " + on.Name() + "\n"}, nil
	}
	for _, i := range h.Impairments() {
		out.Stdout += "healed on " + on.Name() + ": " + i.Text + "\n"
	}
	return out, h.Heal(ctx)
}
