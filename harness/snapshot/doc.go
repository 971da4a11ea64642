// Package snapshot finds the newest snapshot where people keep their backups, and fetches it.
// This package is for firedrill's own use.
//
// The manual's backup-choice.md has the rule: a newer file that may be a backup is never passed over for an older one.
//
// The source is never modified. The copy is an unnamed temporary file, which disappears even if this process is killed.
package snapshot
