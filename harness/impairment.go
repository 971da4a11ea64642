package harness

import (
	"context"
	"time"
)

// Faultable names the parts of a host that are built so that they can fail. Each costs time, so hosts have them only if a
// drill needs them.
type Faultable struct {
	// Network: connections to etcd pass through a relay on its host.
	Network bool
	// Disk: DiskMount is a file system of our own, which loses unsynced data when the host loses its power.
	Disk bool
	// Address: the host can come back at another address.
	Address bool
}

// DiskMount is the directory that faults of the disk apply to.
const DiskMount = "/var/lib"

// With returns the parts that either of both has.
func (f Faultable) With(other Faultable) Faultable {
	return Faultable{Network: f.Network || other.Network, Disk: f.Disk || other.Disk, Address: f.Address || other.Address}
}

// demanding is a Fault that needs parts of a host that can fail.
type demanding interface{ Needs() Faultable }

// NeededBy returns the features that hosts need for these faults. A Fault declares them by a method Needs.
func NeededBy(faults ...Fault) (parts Faultable) {
	for _, f := range faults {
		if f, ok := f.(demanding); ok {
			parts = parts.With(f.Needs())
		}
	}
	return parts
}

// Impairable is a Host whose network and disk can fail, as far as its HostSpec says so.
type Impairable interface {
	// Faultable returns the parts that can fail.
	Faultable() Faultable
	// Impair adds an impairment, and returns when it is in force on every host that it concerns.
	Impair(context.Context, Impairment) error
	// Heal ends all impairments of the host. Nothing else does, not even a reboot.
	Heal(context.Context) error
	// Impairments returns those that are in force.
	Impairments() []Impairment
}

// Impairment is a lasting fault of one host's network or disk.
type Impairment struct {
	Text string // for people
	Link *LinkFault
	Disk *DiskFault
}

// LinkFault is a fault that affects the data between a host and the other hosts.
type LinkFault struct {
	Clients   bool     // it happens between the host and etcd's clients instead
	Except    []string // addresses of hosts on the same side
	Direction Direction

	Cut   bool          // nothing arrives, and the sender gets no error
	Flap  time.Duration // the link is cut for so long, works for so long, and so on
	Delay time.Duration
	Loss  int // percent of the segments, which TCP has to send again
}

// Direction is which data of a host a LinkFault applies to.
type Direction string

// The directions.
const (
	BothWays Direction = ""
	Inbound  Direction = "inbound"
	Outbound Direction = "outbound"
)

// DiskFault is a fault that affects changes below DiskMount.
type DiskFault struct {
	Error                 DiskError // "": they succeed
	WriteDelay, SyncDelay time.Duration
	// Capacity is how many bytes the files may take; 0: there is no limit. A disk without free space refuses every write.
	Capacity int64
}

// DiskError is how a disk refuses changes.
type DiskError string

// The errors of a disk.
const (
	NoSpace  DiskError = "ENOSPC" // files can still be removed
	ReadOnly DiskError = "EROFS"
	IOError  DiskError = "EIO"
)

// Heal is an Action on a host: repair its network and its disk. It stands for the work of other teams, such as a new
// switch, or a faster or larger volume. Damaged data stay damaged.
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
