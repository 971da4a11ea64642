package harness

import (
	"fmt"
	"slices"
	"time"
)

// Complication is a second thing that goes wrong, between the disaster and its recovery. The recovery must then either
// succeed, or stop with its original data intact. The zero value means no complication.
type Complication string

// The complications.
const (
	BackupDamaged   Complication = "backup-damaged"   // the newest backup is cut off in its middle
	BackupMissing   Complication = "backup-missing"   // the newest backup is not there
	HostUnreachable Complication = "host-unreachable" // a host is off, and cannot be powered on
	HostDiskFull    Complication = "disk-full"        // a host's file system is full
)

// Complications returns all complications.
func Complications() []Complication {
	return []Complication{BackupDamaged, BackupMissing, HostUnreachable, HostDiskFull}
}

// Validate returns an error if the name is unknown.
func (c Complication) Validate() error {
	if c != "" && !slices.Contains(Complications(), c) {
		return fmt.Errorf("unknown complication %q", c)
	}
	return nil
}

// Needs returns the features that hosts need for the complication.
func (c Complication) Needs() Faultable { return Faultable{Disk: c == HostDiskFull} }

// ComplicationRecord is a complication as it struck.
type ComplicationRecord struct {
	Name   Complication  `json:"name"`
	Host   string        `json:"host,omitempty"`   // that it hit
	Backup string        `json:"backup,omitempty"` // that it hit
	Text   string        `json:"text,omitempty"`   // a description, for people
	At     time.Duration `json:"at_ns,omitempty"`  // 0: it did not take effect
	// Served: the cluster served a new client between the complication and the recovery. Absent in evidence of older versions.
	Served bool `json:"served,omitempty"`
	// Absent: the host was not a serving member when the cluster was judged, so no promise applies to it.
	Absent bool `json:"absent,omitempty"`
}
