package harness

import (
	"time"
)

// Backup describes one backup that the backup job took during a drill.
type Backup struct {
	Name     string        `json:"name"` // file name in the backup store
	Host     string        `json:"host"` // the host whose member was backed up
	Begun    time.Duration `json:"begun_ns"`
	Took     time.Duration `json:"took_ns"` // time until the backup was stored, or failed
	Bytes    int64         `json:"bytes"`
	Verified bool          `json:"verified"`          // the checksum at the end of the snapshot is correct
	Problem  string        `json:"problem,omitempty"` // why the backup was not stored
	Revision int64         `json:"revision"`
	Keys     int64         `json:"keys"`
	Hash     uint32        `json:"hash"`
	SHA256   string        `json:"sha256"`     // checksum of the stored file
	Size     int64         `json:"total_size"` // database size as etcdutl reports it: Bytes minus the checksum

	// Unverified is true if the backup was stored without verifying its checksum.
	Unverified bool `json:"unverified,omitempty"`
	// Snapshot, Verify and Upload are the phases of Took, in order. A phase is 0 if it was not reached, and in evidence of
	// older versions.
	Snapshot time.Duration `json:"snapshot_ns,omitempty"` // saving the snapshot and downloading it from the host
	Verify   time.Duration `json:"verify_ns,omitempty"`   // computing the checksum
	Upload   time.Duration `json:"upload_ns,omitempty"`   // uploading to the backup store
	// Status is how long `etcdutl snapshot status` took to inspect the stored backup. No other backup starts during that time.
	// In evidence of older versions, the inspection is included in Took or Snapshot.
	Status time.Duration `json:"status_ns,omitempty"`
	// Removed is when the backup was pruned from the store, or 0 if it was not.
	Removed time.Duration `json:"removed_ns,omitempty"`
	// Run is the number of the run of the user's backup job that took the backup, counted from 1, or 0 for the built-in job.
	// For the user's job, Keys and Hash are unknown, and Bytes and SHA256 describe the extracted snapshot.
	Run int `json:"run,omitempty"`
	// File is the name of its copy in system containers, without the directory. It is empty if the drill placed no copy there,
	// and in evidence of older versions.
	File string `json:"file,omitempty"`
	// InDisaster is true if the backup is from the run in BackupJobRecord.InDisaster.
	InDisaster bool `json:"in_disaster,omitempty"`
}

// SameRun reports whether one run of the job took both backups. A job that runs on several hosts takes several at once, and
// each of them counts as the newest.
func (b Backup) SameRun(other Backup) bool {
	return b.Name == other.Name || (b.Run != 0 && b.Run == other.Run)
}

// Busy is how long the job was busy with the backup, so that it could not begin another.
func (b Backup) Busy() time.Duration { return max(b.Took, b.Snapshot+b.Verify+b.Upload+b.Status) }

// Kept reports whether the backup was ever stored, verified or not.
func (b Backup) Kept() bool { return b.Verified || b.Unverified }

// KeptAt reports whether the backup could be restored at this offset: it was stored by
// then, and not removed.
func (b Backup) KeptAt(at time.Duration) bool {
	return b.Kept() && b.Begun+b.Took <= at && (b.Removed == 0 || b.Removed > at)
}

// FetchRecord describes one backup that was examined in order to copy it to a host. If a procedure requests an older backup,
// the newer backups are examined and recorded too.
type FetchRecord struct {
	Backup  string        `json:"backup"`
	Host    string        `json:"host"`
	At      time.Duration `json:"at_ns"`
	Read    time.Duration `json:"read_ns"`   // time to read from the store; 0 if backups are plain files
	Verify  time.Duration `json:"verify_ns"` // time to compute the checksum
	Carry   time.Duration `json:"carry_ns"`  // time to copy to the host
	Bytes   int64         `json:"bytes"`
	Brought bool          `json:"brought"`           // the backup was copied to the host
	Problem string        `json:"problem,omitempty"` // why the backup was skipped: missing, damaged or replaced
}

// PassedOver returns why a backup was skipped when backups were fetched, or "" if it was
// not skipped or reached a host later. looked reports whether it was examined at all.
func (e *Evidence) PassedOver(backup string) (why string, looked bool) {
	for _, f := range e.Fetches {
		switch {
		case f.Backup != backup:
			continue
		case f.Brought:
			return "", true
		case f.Problem != "":
			why = f.Problem
		}
		looked = true
	}
	return why, looked
}
