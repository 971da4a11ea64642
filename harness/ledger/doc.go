// Package ledger stores what clients were told, and what was found at the end: ledger.bin and final.bin in a drill's
// directory.
// This package is for firedrill's own use.
//
// Both are written and read as streams, in the order that a check needs, so memory grows neither with the number of writes
// nor with the number of keys. Both have checksums and a seal. A file that was cut off or altered is an error that names the
// place, never a shorter or different history.
package ledger
