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

// ComplicationRecord describes the complication that a drill injected.
type ComplicationRecord struct {
	Name   Complication  `json:"name"`
	Host   string        `json:"host,omitempty"`   // the affected host
	Backup string        `json:"backup,omitempty"` // the affected backup
	Text   string        `json:"text,omitempty"`   // a description, for display
	At     time.Duration `json:"at_ns,omitempty"`  // 0 if it did not take effect
	// Served is true if the cluster served a new client between the complication and the recovery. Absent in evidence of older
	// versions.
	Served bool `json:"served,omitempty"`
	// Absent is true if the host was not a serving member when the cluster was evaluated, so no required check applies to it.
	Absent bool `json:"absent,omitempty"`
	// RecoveryRequired is true if the user did not accept a safe stop.
	RecoveryRequired bool `json:"recovery_required,omitempty"`
}
