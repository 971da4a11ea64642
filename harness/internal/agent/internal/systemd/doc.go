// Package systemd observes etcd in a system container, where systemd or an operator starts it.
//
// The etcd in the host's PATH is a shim. It reports its arguments and environment to the Watcher, waits for the response, and
// executes the real etcd with the same PID. A drop-in also makes systemd wait for the Watcher after each exit. The Watcher can
// therefore read the data directory before etcd modifies it, and again after the exit, before an operator can modify it.
//
// All else comes from /proc, systemd's properties of the unit, and the journal.
package systemd
