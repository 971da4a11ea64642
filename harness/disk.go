package harness

import (
	"path"
	"time"
)

// HostDisk describes etcd's manifest and data files on one host. A running etcd writes to its files all the time, so they are
// identified by properties that do not change: their inodes and their first bytes.
type HostDisk struct {
	Host  string        `json:"host"`
	At    time.Duration `json:"at_ns"`           // when the inspection finished
	Off   bool          `json:"off,omitempty"`   // the host was powered off, so the remaining fields are unset
	Error string        `json:"error,omitempty"` // why the inspection failed; the remaining fields are then unset

	// Manifest is the hexadecimal checksum of etcd's manifest, or empty if there is none. Compare it only within one drill.
	Manifest string `json:"manifest_sha256,omitempty"`
	// Files lists the data directory and its contents, sorted by path: directories, the database, the write-ahead log and
	// snapshots. A separate WAL directory is included. It is empty if the host has no data.
	Files []DiskFile `json:"files"`
	// Database is true if the database file begins with a database header.
	Database bool `json:"database"`
	// LogHead is the hexadecimal SHA-256 of the first 4 KiB of the oldest WAL file, which etcd never rewrites. It is empty if
	// there is no WAL file, or if etcd has not yet written that much.
	LogHead string `json:"log_head_sha256,omitempty"`
	// LogRestored is true if a snapshot restore created the oldest log file.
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

// LogExt and SnapshotExt are the extensions of the files that etcd rotates, and whose names sort by age. KeptFiles is how many
// of each kind etcd keeps by default.
const (
	LogExt      = ".wal"
	SnapshotExt = ".snap"
	KeptFiles   = 5
)
