// Package disk implements a FUSE file system for injecting disk faults. It is mounted over the directory that stores its files,
// called the backing directory. This package is for firedrill's own use.
//
// Killing a process does not simulate a power failure, because its writes survive in the kernel's page cache. This file system
// therefore keeps its own page cache, in a server process on the host. Powering the host off kills the server, and unsynced
// writes are lost. File names and sizes are durable at once, so unsynced appended data reads as zeros afterwards.
//
// The server is a separate process because the agent also uses the disk, and a process that is blocked on a file system that it
// serves cannot be killed.
package disk
