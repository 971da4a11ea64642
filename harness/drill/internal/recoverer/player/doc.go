// Package player runs a schedule of faults and maintenance operations instead of a recovery, and then repairs all faults. It
// acts like a careful operator, so that any failed check can be attributed to etcd. It runs no checks itself.
package player
