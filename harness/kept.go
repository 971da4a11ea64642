package harness

import (
	"fmt"
	"slices"
	"time"
)

// KeptBackup is the result of inspecting one backup. The backup is in the backup store or, if Desk is true, is a file on the
// operator's machine in a manual recovery.
type KeptBackup struct {
	Backup  string        `json:"backup"`
	At      time.Duration `json:"at_ns"` // when the inspection finished
	Desk    bool          `json:"desk,omitempty"`
	Missing bool          `json:"missing,omitempty"` // the backup was not found, so the remaining fields are unset
	Error   string        `json:"error,omitempty"`   // why the inspection failed; the remaining fields are then unset
	Bytes   int64         `json:"bytes"`
	// SHA256 is the hexadecimal checksum that the store reports. It is empty if the store has none, or if Desk is true.
	SHA256  string    `json:"sha256,omitempty"`
	Written time.Time `json:"written,omitzero"` // the modification time that the store reports
	// Damage describes the damage to its content, which is read only if the backup was written again since the procedure
	// began.
	Damage string `json:"damage,omitempty"`
}

// Whole reports whether the stored backup is the one that was taken, as far as that is known without reading it.
func (k KeptBackup) Whole(kept Backup) bool {
	return !k.Missing && k.Error == "" && k.Bytes == kept.Bytes && (k.Desk || k.SHA256 == kept.SHA256)
}

// HarmedSince describes the harm to the backup since an earlier inspection, "" if there is none.
func (k KeptBackup) HarmedSince(was KeptBackup) string {
	switch {
	case k.Error != "":
		return ""
	case k.Missing:
		return "is gone"
	case k.Bytes != was.Bytes:
		return fmt.Sprintf("has %d bytes instead of the original %d", k.Bytes, was.Bytes)
	case k.SHA256 != was.SHA256:
		return fmt.Sprintf("was replaced: its SHA-256 is %q instead of %q", k.SHA256, was.SHA256)
	case k.Damage != "":
		return "was overwritten: " + k.Damage
	}
	return ""
}

// KeptAsBegan returns the state of a backup when the procedure began; ok is false if it was not inspected.
func (e *Evidence) KeptAsBegan(backup string) (was KeptBackup, ok bool) {
	at := slices.IndexFunc(e.KeptBegan, func(k KeptBackup) bool { return k.Backup == backup })
	if at < 0 {
		return KeptBackup{}, false
	}
	return e.KeptBegan[at], true
}

// Harmed describes how b was damaged or removed after the procedure began, which only the recovery can have done. It returns ""
// if b is unharmed, or was not intact when the procedure began.
func (e *Evidence) Harmed(b Backup) string {
	was, ok := e.KeptAsBegan(b.Name)
	if !ok || !was.Whole(b) {
		return ""
	}
	for _, is := range e.KeptAfter {
		if is.Backup != b.Name {
			continue
		}
		if harm := is.HarmedSince(was); harm != "" {
			return fmt.Sprintf("%s %s, at %.2f s", b.Name, harm, is.At.Seconds())
		}
	}
	return ""
}
