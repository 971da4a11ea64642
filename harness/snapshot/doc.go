// Package snapshot finds the newest snapshot where people keep their backups, and fetches it.
//
// README.md has the rule for choosing: a newer file that may be a backup is never passed over for an older one.
//
//	locate.go   folders, patterns, buckets, standard input
//	choose.go   the rule for choosing
//	backup.go   what a file is, by its content and its name
//	clusters.go several clusters in one place
//	deltas.go   Gardener's deltas
//	fetch.go    a copy of our own, unpacked and verified
//	internal/   unpacking, and the file for the copy
//
// The source is only read. The copy has no name, so it is gone with this process however that ends.
package snapshot
