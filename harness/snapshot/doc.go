// Package snapshot finds the newest snapshot where people keep their backups, and fetches it.
// This package is for firedrill's own use.
//
// The manual's backup-choice.md has the rule: a newer file that may be a backup is never passed over for an older one.
//
// The source is only read. The copy has no name, so it is gone with this process however that ends.
package snapshot
