// Package files keeps what is written to a disk whole and in its place.
// This package is for firedrill's own use.
//
// A file is replaced at once or not at all. A record that grows is summed up, and held
// against the sum before it is believed. A directory is packed into a tar stream,
// and unpacked so that nothing ever lands outside the directory that was named:
// neither by an entry's name, nor through a link in the archive, nor through one that
// lies there already.
//
// It is apart because the agent on a host, the command line and the ledger all use it.
package files
