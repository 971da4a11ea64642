// Package owner records which living process a drill belongs to.
// This package is for firedrill's own use.
//
// Every drill has a directory, <base>/<drill>, with a lock that its process holds while it
// lives. The kernel releases the lock with the process, however that ends. So if a lock is
// free, everything with the drill's ID may be swept: processes, directories, containers,
// networks, volumes. What the lock says tells a drill that was killed from one that was kept
// on purpose: see Fate.
//
// It is apart because the process and container runtimes use the same rule and the same directory.
package owner
