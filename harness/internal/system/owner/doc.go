// Package owner records which running process a drill belongs to.
//
// Every drill has a directory, <base>/<drill>, with a lock file that the drill's process holds. The kernel releases the lock
// when the process exits for any reason. So if a lock is free, everything with the drill's ID can be cleaned up: processes,
// directories, containers, networks and volumes. The lock file's content shows whether the drill was killed or kept on purpose;
// see Fate. A drill with a user's data does not wait for the next run to clean up; see Owner.CleanIfKilled.
//
// The package is separate because the process and container runtimes use the same rule and the same directory.
package owner
