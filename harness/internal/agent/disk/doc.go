// Package disk implements a FUSE file system for injecting disk faults. It is mounted over the directory that stores its files,
// called the backing directory.
//
// Killing a process does not simulate a power failure, because its writes survive in the kernel's page cache. This file system
// therefore keeps its own page cache, in a server process on the host. Powering the host off kills the server, and unsynced
// writes are lost. File names and sizes are durable at once, so unsynced appended data reads as zeros afterwards.
//
// The server is a separate process because the agent also uses the disk, and a process that is blocked on a file system that it
// serves cannot be killed.
//
// # Differences from a real disk
//
//   - Content becomes durable after `fsync` or `sync`, after 30 s, or when a file has 64 MiB of unsynced data. As on ext4, it
//     also does when its file is renamed over another.
//   - Files outside /var/lib lose nothing. In a system container, the data's own disk is used instead, or the parent directory of
//     data outside /var/lib.
//   - A disk with I/O errors can still be read.
//
// A disk fault affects only the data directory's own disk, unless that is /usr, /var or /var/lib/docker. If etcd has its log or
// restored data elsewhere, the result lists that as an assumption.
package disk
