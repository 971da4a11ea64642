// Package player plays a schedule in the place of a recovery, and then repairs everything. It works as a careful operator
// does, so that a violation afterwards is etcd's. It judges nothing.
package player
