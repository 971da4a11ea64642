// Package ledger stores a drill's operation log, which holds every client request and its response (ledger.bin), and the dump
// of the keys that the cluster had at the end (final.bin).
//
// Both files are written and read as streams, in the order that a check needs, so memory use does not grow with the number of
// writes or keys. Both have checksums and an end marker. Reading a truncated or altered file returns an error with the position
// of the damage, never a shorter or different history.
package ledger
