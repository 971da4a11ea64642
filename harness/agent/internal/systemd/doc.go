// Package systemd watches the etcd of a real host, which systemd or an operator starts.
//
// The etcd in the host's PATH is a shim. It reports its arguments and variables to the Watcher, waits for the answer, and
// becomes etcd with the same PID. A drop-in makes systemd wait for the Watcher after each exit too. So the Watcher reads the
// data before etcd has touched them, and again before an operator can.
//
// All else comes from /proc, systemd's properties of the unit, and the journal.
package systemd
