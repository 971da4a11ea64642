package harness

import (
	"time"
)

// Backup is one backup that the site's backup job took.
type Backup struct {
	Name     string        `json:"name"` // file name where backups are kept
	Host     string        `json:"host"` // taken from
	Begun    time.Duration `json:"begun_ns"`
	Took     time.Duration `json:"took_ns"` // until it was kept, or given up
	Bytes    int64         `json:"bytes"`
	Verified bool          `json:"verified"`          // its trailer hash is right
	Problem  string        `json:"problem,omitempty"` // it was not kept
	Revision int64         `json:"revision"`
	Keys     int64         `json:"keys"`
	Hash     uint32        `json:"hash"`
	SHA256   string        `json:"sha256"`     // of the file, as it was kept
	Size     int64         `json:"total_size"` // of the database, as etcdutl reports it: Bytes without the trailer

	// Unverified: it was kept without a check of its trailer hash.
	Unverified bool `json:"unverified,omitempty"`
	// The parts of Took, in order. 0: the part was not reached, or the evidence is of an older version.
	Snapshot time.Duration `json:"snapshot_ns,omitempty"` // saved on its host, and pulled off it
	Verify   time.Duration `json:"verify_ns,omitempty"`   // its trailer hash computed
	Upload   time.Duration `json:"upload_ns,omitempty"`   // put where backups are kept
	// Status is how long the drill took to inspect it with etcdutl snapshot status, after it was kept. No other backup
	// begins meanwhile. In older versions it came before, and was part of Took or Snapshot.
	Status time.Duration `json:"status_ns,omitempty"`
	// Removed is when it was removed from the store, because there were newer ones; 0: it was not.
	Removed time.Duration `json:"removed_ns,omitempty"`
	// Run numbers the run of the user's own job that took it, from 1; 0: the drill's job took it. With a Run, Keys and
	// Hash are unknown, and Bytes and SHA256 are of the unpacked snapshot.
	Run int `json:"run,omitempty"`
	// File is the name of its copy on real hosts, without the directory. It is empty if the drill placed no copy there, and in
	// evidence of older versions.
	File string `json:"file,omitempty"`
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

// FetchRecord is one backup that was examined in order to copy it to a host. A procedure that asks for an older one
// examines the newer ones too.
type FetchRecord struct {
	Backup  string        `json:"backup"`
	Host    string        `json:"host"`
	At      time.Duration `json:"at_ns"`
	Read    time.Duration `json:"read_ns"`   // out of the store; 0 where backups are plain files
	Verify  time.Duration `json:"verify_ns"` // its trailer hash computed
	Carry   time.Duration `json:"carry_ns"`  // onto the host
	Bytes   int64         `json:"bytes"`
	Brought bool          `json:"brought"`           // it is on the host now
	Problem string        `json:"problem,omitempty"` // it was passed over: missing, damaged, or another than was kept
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
