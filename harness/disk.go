package harness

import (
	"path"
	"time"
)

// HostDisk is etcd's manifest and data on one host. A running etcd writes to its files all the time, so they are
// identified by properties that do not change: their inodes, and how they begin.
type HostDisk struct {
	Host  string        `json:"host"`
	At    time.Duration `json:"at_ns"`           // when it had been looked at
	Off   bool          `json:"off,omitempty"`   // the host was off: nothing below was seen
	Error string        `json:"error,omitempty"` // it could not be looked at: nothing below was seen

	// Manifest is the SHA-256 of etcd's manifest, hexadecimal; "" if there is none.
	Manifest string `json:"manifest_sha256,omitempty"`
	// Files are the data directory and its contents: directories, the database, the write-ahead log, snapshots. A log
	// directory elsewhere is included. By path; none: there are no data.
	Files []DiskFile `json:"files"`
	// Database: the database file begins as one.
	Database bool `json:"database"`
	// LogHead is the SHA-256 of the first 4 KiB of the oldest log file, which are not written again, hexadecimal; "" if
	// there is none, or they were not full yet.
	LogHead string `json:"log_head_sha256,omitempty"`
	// LogRestored: a snapshot restore created the oldest log file.
	LogRestored bool `json:"log_restored,omitempty"`
}

// DiskFile is a file or a directory. If it is replaced by another one, the inode changes.
type DiskFile struct {
	Path  string `json:"path"`
	Inode uint64 `json:"inode,string"`
}

// Bare reports whether the host was on, and had neither an etcd manifest nor data.
func (d HostDisk) Bare() bool {
	return !d.Off && d.Error == "" && d.Manifest == "" && !d.Database && d.OldestLog() == ""
}

// OldestLog returns the path of the oldest log file, or "".
func (d HostDisk) OldestLog() string {
	for _, f := range d.Files {
		if path.Ext(f.Path) == LogExt {
			return f.Path
		}
	}
	return ""
}

// The endings of the files of which etcd itself makes new ones and removes the oldest, and how many it keeps by default.
// Their names give their order.
const (
	LogExt      = ".wal"
	SnapshotExt = ".snap"
	KeptFiles   = 5
)
